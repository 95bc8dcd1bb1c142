package org.waggle.integration.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.catalog.MethodReference;
import org.waggle.common.recipe.catalog.Paper;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.driver.recipe.ShippedRecipe;

/** Checks the papers of all plugins. ManualTest checks their links to results. */
class PapersTest {
    private static final Path ROOT = Path.of("..");
    private static final ComponentRegistry COMPONENTS = ShippedRecipe.REGISTRY;
    private static final List<Paper> PAPERS = Paper.of(COMPONENTS);
    private static final MethodReference REFERENCE = new MethodReference(COMPONENTS);

    @Test
    void theIndexHasARowForEachPaper() {
        assertThat(MethodsPage.markdown(COMPONENTS).lines())
                .filteredOn(line -> line.contains("](https://arxiv.org/abs/"))
                .hasSize(56);
        assertThat(PAPERS).extracting(Paper::arxiv).doesNotHaveDuplicates();
    }

    @Test
    void everyNameIsAMethodAComponentOrACommand() {
        Set<String> known = new TreeSet<>(COMPONENTS.methods().keySet());
        COMPONENTS
                .axes()
                .forEach(axis -> known.addAll(COMPONENTS.components(axis).keySet()));
        known.addAll(List.of("curate", "evaluate"));

        assertThat(PAPERS).flatExtracting(Paper::names).isSubsetOf(known);
    }

    @Test
    void everyFileOfACommandExists() {
        Pattern file = Pattern.compile("\\b(recipes|integration-tests)/[\\w./-]+");

        assertThat(PAPERS)
                .allSatisfy(paper -> assertThat(file.matcher(paper.command()).results())
                        .allSatisfy(
                                found -> assertThat(ROOT.resolve(found.group())).exists()));
    }

    @Test
    void anOutcomeHasResultsUnlessItIsNotMeasured() {
        assertThat(PAPERS)
                .filteredOn(paper -> paper.results().isEmpty())
                .allSatisfy(paper -> assertThat(paper.outcome()).startsWith("Not measured: "));
    }

    @Test
    void methodsListsEveryNameOnceUnderAPurpose() {
        String list = REFERENCE.list();
        List<String> names = list.lines()
                .takeWhile(line -> !line.startsWith("Components by type"))
                .map(line -> line.split(" ", 2)[0])
                .filter(first -> first.matches("[a-z0-9-]+"))
                .toList();

        assertThat(names)
                .doesNotHaveDuplicates()
                .containsAll(COMPONENTS.methods().keySet());
        assertThat(PAPERS).flatExtracting(Paper::names).isSubsetOf(names);
        assertThat(list)
                .doesNotContain("Other methods:")
                .containsPattern("(?m)^Diffusion and flow models:\\R(.+\\R)*svdd +\\(sampler\\) ");
    }

    @Test
    void aNameShowsItsPaper() {
        assertThat(REFERENCE.page("svdd"))
                .startsWith("svdd (sampler): ")
                .contains("arXiv:2408.08252", "  Deviations: ", "  Outcome: ");
    }
}
