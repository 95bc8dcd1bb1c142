package org.waggle.driver.spark;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.spark.SparkContext;
import org.apache.spark.ui.ConsoleProgressBar;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Hides Spark's console progress bar while a run prints its own progress. PySpark and the shells show that bar by
 * default, and its setting is read only when the context starts.
 */
public final class StageBars {
    private static final Logger LOG = LoggerFactory.getLogger(StageBars.class);

    /** The number of runs that hide each context's bar. */
    private static final Map<SparkContext, Integer> HIDING = new HashMap<>();

    private StageBars() {}

    /** Does some work without the bar, which returns when no other such work is left. */
    public static <R> R hiddenDuring(SparkContext context, Supplier<R> work) {
        boolean isHidden = hide(context);
        try {
            return work.get();
        } finally {
            if (isHidden) {
                restore(context);
            }
        }
    }

    private static synchronized boolean hide(SparkContext context) {
        if (!HIDING.containsKey(context)) {
            Option<ConsoleProgressBar> bar = context.progressBar();
            if (bar.isEmpty() || !replace(context, Option.empty())) {
                return false;
            }
            bar.get().stop();
            bar.get().finishAll();
        }
        HIDING.merge(context, 1, Integer::sum);
        return true;
    }

    private static synchronized void restore(SparkContext context) {
        HIDING.merge(context, -1, Integer::sum);
        if (HIDING.remove(context, 0) && !context.isStopped()) {
            // A bar that was stopped cannot start again.
            replace(context, Option.apply(new ConsoleProgressBar(context)));
        }
    }

    /** Returns false for a Spark distribution that keeps its bar elsewhere. */
    private static boolean replace(SparkContext context, Option<ConsoleProgressBar> bar) {
        try {
            Field field = SparkContext.class.getDeclaredField("_progressBar");
            field.setAccessible(true);
            field.set(context, bar);
            return true;
        } catch (ReflectiveOperationException e) {
            LOG.debug("Cannot hide Spark's progress bar", e);
            return false;
        }
    }
}
