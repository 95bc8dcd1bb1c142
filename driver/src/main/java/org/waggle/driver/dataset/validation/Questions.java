package org.waggle.driver.dataset.validation;

import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.executor.prompt.task.RowTask;

/** The identity of a question, which is the same in any dataset: as text or a message, and under any system message. */
public final class Questions {
    private Questions() {}

    /** Returns the fingerprint of a problem without its {@link RowMessages#frame}. */
    public static Fingerprint of(Problem problem) {
        return ValidatedRows.question(RowMessages.unframed(problem));
    }

    /** Returns the fingerprints of all that a problem asks: its whole prompt, its question and that of its opening. */
    public static Stream<Fingerprint> askedBy(Problem problem, RowTask settings) {
        return Stream.concat(
                Stream.of(ValidatedRows.question(problem), of(problem)),
                RowMessages.opening(problem, settings, 0).map(Questions::of).stream());
    }

    /** The rows of an environment, images to generate and token ids are told apart by more than their prompt. */
    public static boolean identify(Problem problem, Fingerprint row) {
        return ValidatedRows.question(problem).share() == row.share();
    }
}
