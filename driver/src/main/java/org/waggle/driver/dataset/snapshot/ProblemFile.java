package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroupFactory;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.validation.ExtraText;

/** Writes a Parquet file of problems, with page checksums and row groups small enough for random access. */
final class ProblemFile implements AutoCloseable {
    static final MessageType SCHEMA = MessageTypeParser.parseMessageType("""
            message problem {
              required binary id (STRING);
              required binary prompt (STRING);
              required binary chat (STRING);
              required binary answer (STRING);
              required binary extra (STRING);
            }
            """);

    private final Path path;
    private final RowGroupWriter writer;

    private ProblemFile(Path path, RowGroupWriter writer) {
        this.path = path;
        this.writer = writer;
    }

    /** Creates a file, which is discarded if it is closed before {@link #finish}. */
    static ProblemFile create(Storage storage, Path path) throws IOException {
        return new ProblemFile(path, new RowGroupWriter(storage, path, SCHEMA));
    }

    void write(Problem problem) throws IOException {
        writer.write(new SimpleGroupFactory(SCHEMA)
                .newGroup()
                .append("id", problem.id())
                .append("prompt", problem.prompt())
                .append("chat", problem.chat().json())
                .append("answer", problem.answer())
                .append("extra", ExtraText.of(problem.extra())));
    }

    Path path() {
        return path;
    }

    /** Commits the file and returns its length in bytes. */
    long finish() throws IOException {
        return writer.finish();
    }

    @Override
    public void close() {
        writer.close();
    }

    static Problem problem(Group row) {
        return new Problem(
                row.getString("id", 0),
                row.getString("prompt", 0),
                new Chat(row.getString("chat", 0)),
                row.getString("answer", 0),
                ExtraText.parse(row.getString("extra", 0)));
    }
}
