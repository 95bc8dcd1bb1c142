package org.waggle.service.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.message.PythonWording;
import org.waggle.common.message.Term;

class FailureMessagesTest {
    @Test
    void aRefusedValueIsToldInPythonsWords() {
        Exception refused = new InvalidValueException("class-name", "use " + Term.JARS.of());
        assertThat(FailureMessages.of(new IllegalStateException(refused), PythonWording.DEFAULT::of))
                .isEqualTo("Invalid class-name: use spark.jars");
    }
}
