package org.waggle.common.recipe.catalog;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Purpose;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;

/** A paper that Waggle or a plugin implements: the file {@code papers/NAME.yaml} beside the plugin's methods. */
@Doc("A paper, its implementation and what was measured.")
public record Paper(
        @Doc("Title of the paper.") String title,
        @Doc("arXiv identifier, such as 2304.06767.") String arxiv,
        @Doc("Group in which it is listed.") Purpose purpose,

        @Doc("Methods and components that implement it. The first is its main name.")
        List<String> names,

        @Default("[]") @Doc("The components among its names that are experimental. A method has its own status.")
        List<String> experimental,

        @Doc("What it does, in one sentence.") String summary,

        @Doc("How the implementation differs from the paper.")
        String deviations,

        @Doc("Command that measures it, or else runs it.") String command,

        @Doc("What the measurement shows, without figures, or why there is none.")
        String outcome,

        @Default("\"\"") @Doc("Page with the figures, from the repository's root; empty if it is not measured.")
        String results) {

    public Paper {
        Check.that(!names.isEmpty(), "names", "[]", "must have at least one name");
        Check.that(names.containsAll(experimental), "experimental", experimental, "must be among names");
        names = List.copyOf(names);
        experimental = List.copyOf(experimental);
    }

    /**
     * Returns the papers of all plugins, ordered by main name.
     *
     * @throws RunException if a file is invalid
     */
    public static List<Paper> of(ComponentRegistry registry) {
        RecipeReader reader = new RecipeReader(registry);
        return registry.papers().entrySet().stream()
                .map(file -> reader.read(
                        Paper.class, "papers/" + file.getKey() + ".yaml", file.getValue(), paper -> Optional.empty()))
                .sorted(Comparator.comparing(Paper::mainName))
                .toList();
    }

    /** Returns the paper's primary name, which is the first entry of {@code names}. */
    public String mainName() {
        return names.get(0);
    }

    /** Returns its title and identifier. */
    String citation() {
        return title + ", arXiv:" + arxiv;
    }
}
