package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.Path;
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

    /** Returns the bytes of the values so far, before encoding and compression. */
    long decodedBytes() {
        return writer.decodedBytes();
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

    /** Returns the problem of a row, given the text of each column by name. */
    static Problem problem(UnaryOperator<String> row) {
        return new Problem(
                row.apply("id"),
                row.apply("prompt"),
                new Chat(row.apply("chat")),
                row.apply("answer"),
                ExtraText.parse(row.apply("extra")));
    }
}
