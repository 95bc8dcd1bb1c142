package org.waggle.service.cli;

import java.net.BindException;
import java.util.Objects;
import org.apache.spark.SparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import scala.Option;

/** Spark's Connect server. It is called by reflection, because only distributions of Spark 4 have it. */
record ConnectServer(Object service) {
    static ConnectServer find() {
        try {
            if (!org.apache.spark.package$.MODULE$.SPARK_VERSION().startsWith("3.")) {
                return new ConnectServer(Class.forName("org.apache.spark.sql.connect.service.SparkConnectService$")
                        .getField("MODULE$")
                        .get(null));
            }
            throw missing("Spark 3.5 has no authentication for Spark Connect");
        } catch (ReflectiveOperationException e) {
            throw missing("this Spark has no Connect server");
        }
    }

    private static RunException missing(String reason) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot serve: %s (install Waggle's wheel with PySpark 4, or set SPARK_HOME to Spark 4)"
                        .formatted(reason));
    }

    /**
     * Fails unless Spark has found the token that this process has made, since it would serve without asking for it.
     */
    static void requireToken(String token) {
        try {
            Object found = Class.forName("org.apache.spark.sql.connect.config.Connect")
                    .getMethod("getAuthenticateToken")
                    .invoke(null);
            if (!Option.apply(token).equals(found)) {
                throw missing("this Spark's Connect server does not take the token");
            }
        } catch (ReflectiveOperationException e) {
            throw missing("this Spark has no authentication for Spark Connect");
        }
    }

    /** Listens where the context's settings say, and returns the port. Messages name the address. */
    int start(SparkContext context, String address) {
        try {
            service.getClass().getMethod("start", SparkContext.class).invoke(service, context);
            return (Integer) service.getClass().getMethod("localPort").invoke(service);
        } catch (ReflectiveOperationException e) {
            String reason = e.getCause() instanceof BindException
                    ? "the port is in use, or the address is not this machine's"
                    : OneLine.of(Objects.requireNonNullElse(e.getCause(), e));
            throw new RunException(
                    FailureKind.INPUT, "Cannot listen on %s: %s (see --host and --port)".formatted(address, reason), e);
        }
    }
}
