package org.waggle.driver.spark;

import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.LiveListenerBus;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.scheduler.SparkListenerJobStart;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Secrets;

/**
 * Keeps variables and credentials out of Spark's UI and event log. Spark redacts by a pattern, which this extends. But
 * it also copies a session's settings into the properties of its queries' jobs, and logs those as they are. So this
 * listener goes ahead of the event log's writer, and masks them.
 */
final class SecretSettings extends SparkListener {
    private static final String OF_CONTEXT = "spark.redaction.regex";
    private static final String OF_SESSION = "spark.sql.redaction.options.regex";
    private static final String SPARK_DEFAULT = "(?i)secret|password|token|access[.]?key";

    /** Any variable may be a secret. Spark matches values too, such as the command line. */
    private static final String OWN =
            "(?i:(?:waggle\\.|executor|appMaster|driver)env\\.|[._-](?:key|sas)\\b|api.?key|credential|authorization|headers|://[^/:\\s]*+:[^/@\\s]*+@)";

    private static final Set<SparkContext> PROTECTED = Collections.newSetFromMap(new WeakHashMap<>());

    private final SparkContext context;
    private final Pattern secret;
    private boolean isAhead;

    /** Wakes the listener before any later job starts. */
    private static final class Added implements SparkListenerEvent {
        @Override
        public boolean logEvent() {
            return false;
        }
    }

    private SecretSettings(SparkContext context) {
        this.context = context;
        this.secret = Pattern.compile(pattern(context.getConf()));
    }

    /** Extends the pattern of a context that has not started. */
    static Map<String, String> settings(SparkConf conf) {
        return Map.of(OF_CONTEXT, pattern(conf));
    }

    private static String pattern(SparkConf conf) {
        return extended(conf.get(OF_CONTEXT, SPARK_DEFAULT));
    }

    private static String extended(String pattern) {
        return pattern.contains(OWN) ? pattern : pattern + "|" + OWN;
    }

    /** Protects the later queries of a session, whoever has started its context. */
    static void protect(SparkSession session) {
        if (!session.sparkContext().conf().get(OF_CONTEXT, "").contains(OWN)) {
            session.conf().set(OF_SESSION, extended(session.conf().get(OF_SESSION, "(?i)url")));
        }
    }

    /** Protects the later jobs of a context. */
    static synchronized void protect(SparkContext context) {
        if (context.eventLogger().isDefined() && PROTECTED.add(context)) {
            context.listenerBus().addToEventLogQueue(new SecretSettings(context));
            context.listenerBus().post(new Added());
        }
    }

    /** The writer moves on its queue's own thread, between two events, and so misses none. */
    @Override
    public void onOtherEvent(SparkListenerEvent event) {
        if (!isAhead) {
            isAhead = true;
            LiveListenerBus bus = context.listenerBus();
            bus.removeListener(context.eventLogger().get());
            bus.addToEventLogQueue(context.eventLogger().get());
        }
    }

    @Override
    public void onJobStart(SparkListenerJobStart event) {
        mask(event.properties());
    }

    @Override
    public void onStageSubmitted(SparkListenerStageSubmitted event) {
        mask(event.properties());
    }

    /** An event has its own copy of the properties, so tasks keep theirs. */
    private void mask(@Nullable Properties properties) {
        if (properties != null) {
            properties.replaceAll((key, value) -> secret.matcher(key.toString()).find() ? Secrets.MASK : value);
        }
    }
}
