package org.waggle.driver.spark;

import org.apache.spark.SparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets executor code ask the driver for a session's Hadoop settings, variables and Python interpreters. Until this is
 * closed, the jobs of the opening thread, and of the threads that it starts, work for that session.
 */
final class SessionAccess implements AutoCloseable {
    private final SparkContext context;
    private final @Nullable String outer;

    private SessionAccess(SparkContext context) {
        this.context = context;
        this.outer = context.getLocalProperty(SessionTag.PROPERTY);
    }

    static SessionAccess open(SparkSession session) {
        SparkContext context = session.sparkContext();
        SessionAccess access = new SessionAccess(context);
        if (!context.isStopped()) {
            startEndpoints(context);
            SecretSettings.protect(session);
            context.setLocalProperty(SessionTag.PROPERTY, SessionTag.of(session).id());
        }
        return access;
    }

    /** This suffices for a context with only one session. The endpoints stop with the context. */
    static void startEndpoints(SparkContext context) {
        SecretSettings.protect(context);
        LocalDisk.keepPrivate(context.env());
        SettingsEndpoint.offer(context.env());
        SessionVariables.offer(context.env());
        SparkPythons.offer(context.env());
    }

    @Override
    public void close() {
        context.setLocalProperty(SessionTag.PROPERTY, outer);
    }
}
