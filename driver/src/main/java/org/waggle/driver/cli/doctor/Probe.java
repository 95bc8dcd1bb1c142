package org.waggle.driver.cli.doctor;

import java.io.Serializable;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.NoExec;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;

/** A diagnostic test that runs in one JVM of the cluster. */
interface Probe extends Serializable {
    /** Runs the test in this JVM, which the finding names as {@code location}. */
    Finding run(String location);

    /** Runs the probes on every executor. */
    static List<Finding> onExecutors(JavaSparkContext spark, List<Probe> probes) {
        List<String> places = EveryExecutor.displayNames(spark);
        List<Answer<List<Finding>>> answers = EveryExecutor.runOnEach(
                spark,
                () -> probes.stream()
                        .map(probe -> probe.run(EveryExecutor.displayName()))
                        .toList());
        Stream<Finding> missing = places.stream()
                .filter(location -> answers.stream().map(Answer::displayName).noneMatch(location::equals))
                .map(location -> Finding.warning(
                        "executors", location, "not checked: it is busy or has ended", "see the executor's log"));
        return Stream.concat(answers.stream().flatMap(answer -> answer.value().stream()), missing)
                .toList();
    }

    /** Runs {@code attempt}, and returns a passing finding with its result or a failing finding with its error. */
    static Finding attempt(String subject, String location, Supplier<String> attempt) {
        try {
            return Finding.ok(subject, location, attempt.get());
        } catch (RuntimeException | LinkageError e) {
            return Finding.failed(subject, location, reason(e), "");
        }
    }

    /** Returns a failure in one line, without the traceback that may follow it. */
    static String reason(Throwable failure) {
        Throwable known = NoExec.explain(failure).map(Throwable.class::cast).orElse(failure);
        return known instanceof RunException
                ? String.valueOf(known.getMessage()).lines().findFirst().orElse("")
                : OneLine.ofRoot(known);
    }
}
