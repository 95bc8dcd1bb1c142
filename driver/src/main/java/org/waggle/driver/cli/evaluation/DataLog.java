package org.waggle.driver.cli.evaluation;

import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;

/**
 * Prints what an evaluation finds in its data. What would stop a run stops it too, since its score would be that of
 * other prompts or rows than the user means.
 */
record DataLog(WarningsRecipe rule) implements Log {
    @Override
    public void accept(String line) {
        System.err.println(line);
    }

    @Override
    public void warn(Warning warning) {
        if (new WarningsRecipe(false, rule.allow()).forbids(warning.name())) {
            throw RunException.input(
                    "Cannot evaluate: %s. To accept that, use %s",
                    warning.message(), Term.SET.of("warnings.allow=[%s]".formatted(warning.name())));
        }
        accept(warning.line());
    }
}
