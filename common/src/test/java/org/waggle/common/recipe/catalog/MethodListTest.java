package org.waggle.common.recipe.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.Purpose;
import org.waggle.common.recipe.yaml.TrainingMethod;

class MethodListTest {
    private static TrainingMethod method(String name, String purpose) {
        return TrainingMethod.read(name, "{about: Trains. More., paper: P, %s keys: {type: rl}}".formatted(purpose));
    }

    @Test
    void recommendedMethodsLeadAndExperimentalOnesEndTheirGroup() {
        List<TrainingMethod> methods =
                List.of(method("a", "status: experimental,"), method("b", ""), method("c", "status: recommended,"));

        assertThat(new MethodList(methods, List.of(), new TreeMap<>()).text().lines())
                .startsWith(
                        "Start here:",
                        "c  Trains. [P]",
                        "",
                        "Other methods:",
                        "b  Trains. [P]",
                        "a  (experimental) Trains. [P]");
    }

    @Test
    void aMethodHasItsOwnPurposeOrItsPapersOrIsListedLast() {
        Paper paper = new Paper(
                "T",
                "1.2",
                Purpose.SEARCH,
                List.of("s", "b", "c"),
                List.of("s"),
                "Samples.",
                "None.",
                "run",
                "Works.",
                "");
        List<TrainingMethod> methods = List.of(method("a", ""), method("b", ""), method("c", "purpose: agents,"));

        assertThat(new MethodList(methods, List.of(paper), new TreeMap<>())
                        .text()
                        .lines()
                        .filter(line -> !line.isEmpty()))
                .startsWith(
                        "Agents:",
                        "c  Trains. [P]",
                        "Search at inference time:",
                        "b  Trains. [P]",
                        "s  (command) (experimental) Samples. [T, arXiv:1.2]",
                        "Other methods:",
                        "a  Trains. [P]");
    }
}
