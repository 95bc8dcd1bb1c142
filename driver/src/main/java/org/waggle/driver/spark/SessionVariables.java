package org.waggle.driver.spark;

import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.VariableSource;
import scala.Tuple2;

/** The environment variables that a session sets with {@code spark.waggle.env.NAME}, on the driver and on executors. */
public final class SessionVariables implements VariableSource {
    /** Precedes a variable's name in a session's settings. */
    public static final String PREFIX = "spark.waggle.env.";

    private static final DriverEndpoint<UnaryOperator<Object>> ENDPOINT = new DriverEndpoint<>(
            "waggle-variables",
            1,
            () -> tag -> ((SessionTag) tag).session().map(SessionVariables::of).orElse(Map.of()));

    /** Lets executors ask for variables. */
    static void offer(SparkEnv driver) {
        ENDPOINT.service(driver);
    }

    static Map<String, String> of(SparkSession session) {
        return SparkTypes.list(session.conf().getAll()).stream()
                .filter(setting -> setting._1().startsWith(PREFIX))
                .collect(Collectors.toMap(setting -> setting._1().substring(PREFIX.length()), Tuple2::_2));
    }

    @Override
    public Map<String, String> variables() {
        return SessionTag.ofCaller().map(SessionVariables::ofTag).orElseGet(SessionVariables::ofContext);
    }

    private static Map<String, String> ofTag(SessionTag tag) {
        return tag.hasVariables() ? tag.session().map(SessionVariables::of).orElseGet(() -> fetch(tag)) : Map.of();
    }

    /** A command's jobs have no tag. Its settings are those of the context, which every executor has. */
    private static Map<String, String> ofContext() {
        SparkEnv env = SparkEnv.get();
        return env == null
                ? Map.of()
                : Stream.of(env.conf().getAllWithPrefix(PREFIX)).collect(Collectors.toMap(Tuple2::_1, Tuple2::_2));
    }

    @SuppressWarnings("unchecked") // The endpoint above replies.
    private static Map<String, String> fetch(SessionTag tag) {
        return (Map<String, String>) ENDPOINT.ask(SparkEnv.get(), tag).orElse(Map.of());
    }
}
