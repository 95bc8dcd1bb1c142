package org.waggle.driver.run.memory.estimate;

import java.lang.reflect.Proxy;
import java.util.IntSummaryStatistics;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.Paging;

/** Counts the sequences in the steps of a session with pages. */
public final class BatchSizes {
    private final IntSummaryStatistics steps = new IntSummaryStatistics();
    private double whileRefilling;

    DecodingSession watching(DecodingSession session) {
        Class<?>[] types = {DecodingSession.class, Paging.Source.class};
        return (DecodingSession) Proxy.newProxyInstance(getClass().getClassLoader(), types, (any, method, values) -> {
            if (method.getName().equals("step")) {
                steps.accept(((int[]) values[0]).length);
            } else if (method.getName().equals("seat")) {
                whileRefilling = steps.getAverage();
            }
            return method.invoke(session, values);
        });
    }

    /** Returns the mean until the last sequence started. */
    public double whileRefilling() {
        return whileRefilling;
    }

    /** Returns the mean of all steps, including those in which only the longest sequences are left. */
    public double overall() {
        return steps.getAverage();
    }
}
