package org.waggle.driver.cli.training;

import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.catalog.MethodReference;
import org.waggle.driver.train.phase.PhasePlugin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code waggle methods}: lists and describes the available methods. */
@Command(
        name = "methods",
        description = {
            "Lists the methods by purpose, each with a summary and its paper.",
            "Use a training method's name as the type of a recipe phase; any of its keys can",
            "be overridden. A component, such as a sampler, has its type in parentheses.",
            "The most common methods come first. Experimental ones implement a single paper."
        },
        footer = {"", "Examples:", "  waggle methods", "  waggle methods dapo", "  waggle methods par"})
public final class MethodsCommand implements Runnable {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAME",
            description =
                    "Shows this method or component, with its keys, its deviations from the paper and its measured"
                            + " outcome.")
    private @Nullable String name;

    @Override
    public void run() {
        MethodReference reference = new MethodReference(PhasePlugin.components());
        System.out.print(name == null ? reference.list() : reference.page(name));
    }
}
