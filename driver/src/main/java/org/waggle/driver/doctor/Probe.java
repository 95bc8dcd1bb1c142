package org.waggle.driver.doctor;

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

/** Something to try in a JVM of the cluster. */
interface Probe extends Serializable {
    /** Tries it in this JVM, which findings call {@code location}. */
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

    /** Returns what an attempt found, or why it failed. */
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
