package org.waggle.driver.spark;

import java.io.Serializable;
import java.util.Optional;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * The Spark, Scala and Java versions of a JVM, and whether Waggle supports them. The launcher and Python's
 * {@code waggle.versions} apply the same rules before a JVM starts.
 *
 * @param spark the Spark version, such as {@code 3.5.5-amzn-0}
 * @param scalaVersion the Scala version, such as {@code 2.12.18}
 * @param java the major Java version, such as 17
 */
public record Versions(String spark, String scalaVersion, int java) implements Serializable {

    /** Returns the versions of this JVM. */
    public static Versions current() {
        return new Versions(
                org.apache.spark.package$.MODULE$.SPARK_VERSION(),
                scala.util.Properties.versionNumberString(),
                Runtime.version().feature());
    }

    /**
     * Validates this JVM.
     *
     * @throws RunException if its Spark or Java is unsupported, or if it has loaded the jar for another Spark
     */
    public static void requireSupported() {
        Versions versions = current();
        versions.problem().or(versions::wrongJar).ifPresent(message -> {
            throw new RunException(FailureKind.RESOURCE, message);
        });
    }

    /** Returns whether this Spark version runs on this Java. Spark 3.5's Arrow fails on Java 21. */
    public boolean supportsJava() {
        return java == 17 || (java == 21 && !isSpark3()) || (java == 25 && knowsJava25());
    }

    /** Returns the Java versions that this Spark version supports, as text for messages. */
    public String requiredJava() {
        if (isSpark3()) {
            return "17";
        }
        return knowsJava25() ? "17, 21 or 25" : "17 or 21";
    }

    Optional<String> problem() {
        if (!(isSpark3() ? scalaVersion.startsWith("2.12") : spark.matches("4\\.[0-3]\\..*"))) {
            return Optional.of(
                    "Cannot run on Spark %s with Scala %s: use Spark 3.5 with Scala 2.12, or Spark 4.0 to 4.3"
                            .formatted(spark, scalaVersion));
        }
        return supportsJava()
                ? Optional.empty()
                : Optional.of("Cannot run on Java %d with Spark %s: set JAVA_HOME to Java %s"
                        .formatted(java, spark, requiredJava()));
    }

    private Optional<String> wrongJar() {
        try {
            // The return type differs between Scala 2.12 and 2.13, so this links only with the one compiled against.
            scala.Option.empty().iterator().toSeq();
            return Optional.empty();
        } catch (NoSuchMethodError e) {
            return Optional.of("Cannot run this jar on Spark %s: use the Waggle jar %s -spark3.5 in its name"
                    .formatted(spark, isSpark3() ? "with" : "without"));
        }
    }

    private boolean knowsJava25() {
        return !isSpark3() && !spark.matches("4\\.[01]\\..*");
    }

    private boolean isSpark3() {
        return spark.startsWith("3.5.");
    }
}
