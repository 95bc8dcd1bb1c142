package org.waggle.driver.train.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.spark.QueryContext;
import org.apache.spark.SparkException;
import org.apache.spark.api.python.PythonException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.NoExec;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Component;
import org.waggle.driver.spark.files.ClusterFailures;
import org.waggle.executor.call.guard.Guarded;
import scala.Option;
import scala.collection.immutable.Map$;

/** A user's code, a remote grader or a row may have the words of any fault of the machine. */
class QuotedFailuresTest {
    private record Grader() implements Component {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Disk quota exceeded",
                "java.io.IOException: No space left on device",
                "The DiskSpace quota of /team is exceeded",
                "Checkpoint block rdd_7_0 not found",
                "FetchFailed",
                "Class is not registered: Answer",
                "CUDA out of memory",
                "CUDA error: an illegal memory access was encountered",
                "/opt/lib/_C.so: failed to map segment from shared object"
            })
    void theirTextIsNoFaultOfTheMachine(String text) {
        Throwable ofJava =
                catchThrowable(() -> new Guarded<>("reward", new Grader(), 600).callWithoutTimeout("a", it -> {
                    throw new UncheckedIOException(new IOException(text));
                }));
        List<Throwable> thrown = List.of(
                ofJava,
                new RunException(FailureKind.INPUT, "Cannot call graded: RuntimeError\n" + text),
                new RunException(FailureKind.RESOURCE, "Cannot call the grader: it answered 507, " + text),
                new PythonException(
                        "Traceback\nKeyError: " + text,
                        null,
                        Option.empty(),
                        Map$.MODULE$.empty(),
                        new QueryContext[0]),
                new NumberFormatException("For input string: " + text));

        for (Throwable cause : thrown) {
            String aborted = "Job aborted: Lost task 0.0: " + cause;
            for (Throwable failure : List.of(cause, new SparkException(aborted, cause), new SparkException(aborted))) {
                assertThat(ClusterFailures.explain(failure)).as("%s", failure).isEmpty();
                assertThat(NoExec.explain(failure)).as("%s", failure).isEmpty();
                assertThat(LostState.sign(failure)).as("%s", failure).isEmpty();
            }
            assertThat(LostState.missingBlock(cause.toString())).isEmpty();
        }
    }
}
