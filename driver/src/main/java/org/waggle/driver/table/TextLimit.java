package org.waggle.driver.table;

import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Rejects a text that is clearly too long for the context without tokenizing it, which takes seconds for every few
 * megabytes.
 */
final class TextLimit {
    /**
     * The characters allowed per token of context before a text is rejected. Far above the length of an average token.
     */
    private static final long CHARACTERS_PER_TOKEN = 64;

    private static final long MIN_CHARACTERS = 1_000_000;

    private TextLimit() {}

    static void require(OpenPolicy policy, Problem problem, String completion) throws BadRow {
        int context = policy.spec().text().maxPositions();
        long length =
                (long) Math.max(problem.prompt().length(), problem.chat().json().length()) + completion.length();
        if (length > Math.max(MIN_CHARACTERS, CHARACTERS_PER_TOKEN * context)) {
            throw new BadRow("%d characters (must fit the context of %d tokens)", length, context);
        }
    }
}
