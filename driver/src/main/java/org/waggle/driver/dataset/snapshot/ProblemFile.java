package org.waggle.driver.dataset.snapshot;

import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroupFactory;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.validation.ExtraText;

/** The format of a Parquet file of problems, which {@link RowGroupWriter} writes. */
final class ProblemFile {
    static final MessageType SCHEMA = MessageTypeParser.parseMessageType("""
            message problem {
              required binary id (STRING);
              required binary prompt (STRING);
              required binary chat (STRING);
              required binary answer (STRING);
              required binary extra (STRING);
            }
            """);

    private ProblemFile() {}

    static Group row(Problem problem) {
        return new SimpleGroupFactory(SCHEMA)
                .newGroup()
                .append("id", problem.id())
                .append("prompt", problem.prompt())
                .append("chat", problem.chat().json())
                .append("answer", problem.answer())
                .append("extra", ExtraText.of(problem.extra()));
    }
}
