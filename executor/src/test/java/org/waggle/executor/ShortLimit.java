package org.waggle.executor;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Runs a test in which one call must exceed a time limit and others must not. The test waits for the whole limit, so it
 * should be short, but on a busy machine the other calls can exceed a short one too. Then the test is repeated with a
 * longer limit. Any other failure, and any failure under the longest limit, fails the test.
 */
public final class ShortLimit {
    private static final List<Integer> SHORTER_SECONDS = List.of(2, 15);
    private static final int LONGEST_SECONDS = 120;

    private ShortLimit() {}

    /** A test that gives a time limit to the code under test. */
    @FunctionalInterface
    public interface Scenario {
        /** Runs the test with a limit, which the messages of exceeded limits name as "N s". */
        void run(int seconds) throws Exception;
    }

    /** Runs the scenario under increasing limits, until it passes. */
    public static void test(Scenario scenario) throws Exception {
        for (int seconds : SHORTER_SECONDS) {
            try {
                scenario.run(seconds);
                return;
            } catch (RuntimeException | AssertionError e) {
                if (!Pattern.compile("\\b%d s\\b".formatted(seconds))
                        .matcher(e.toString())
                        .find()) {
                    throw e;
                }
            }
        }
        scenario.run(LONGEST_SECONDS);
    }
}
