package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.TrackedModel.Signature;

class ModelSignaturesTest {
    @Test
    void aTemplateRequiresItsColumnsAndAcceptsEitherReadingOfADot() {
        Signature signature = ModelSignatures.of(
                Map.of("prompt", "{title}: {post.body}", "system", "persona", "answer", "label"),
                Set.of(),
                false,
                List.of());

        assertThat(signature.required()).containsExactly("title");
        assertThat(signature.optional())
                .containsExactlyInAnyOrder("post", "post.body", "persona", "tools", "chat_template_kwargs");
    }

    @Test
    void onlyWaggleListsChoices() {
        assertThat(ModelSignatures.of(Map.of("prompt", "q", "prompt_choices", "options"), Set.of(), false, List.of()))
                .matches(Signature::needsWaggle);
        assertThat(ModelSignatures.of(Map.of("prompt", "q", "prompt_input", "input"), Set.of(), false, List.of()))
                .matches(signature -> !signature.needsWaggle());
    }

    @ParameterizedTest
    @CsvSource({
        "prompt, false, true",
        "system, false, true",
        "answer, false, false",
        "completion, false, false",
        "completion, true, true"
    })
    void onlyWaggleExtractsAPartOfAnInput(String role, boolean scores, boolean needsWaggle) {
        Map<String, String> roles = Map.of("prompt", "q", "system", "s", "answer", "a", "completion", "completion");

        assertThat(ModelSignatures.of(roles, Set.of(role), scores, List.of()).needsWaggle())
                .isEqualTo(needsWaggle);
    }

    @Test
    void aRewardModelTrainedOnImplicitPromptsTakesAPromptAndACompletion() {
        assertThat(ModelSignatures.of(Map.of("chosen", "good", "rejected", "bad"), Set.of(), true, List.of())
                        .required())
                .containsExactly("prompt", "completion");
    }
}
