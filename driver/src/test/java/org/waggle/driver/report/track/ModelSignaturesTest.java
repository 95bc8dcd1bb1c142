package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.TrackedModel.Signature;

class ModelSignaturesTest {
    @Test
    void aTemplateRequiresItsColumnsAndAcceptsEitherReadingOfADot() {
        Signature signature = ModelSignatures.of(
                Map.of("prompt", "{title}: {post.body}", "system", "persona", "answer", "label"), false, List.of());

        assertThat(signature.required()).containsExactly("title");
        assertThat(signature.optional())
                .containsExactlyInAnyOrder("post", "post.body", "persona", "tools", "chat_template_kwargs");
    }

    @Test
    void onlyWaggleListsChoices() {
        assertThat(ModelSignatures.of(Map.of("prompt", "q", "prompt_choices", "options"), false, List.of()))
                .matches(Signature::needsWaggle);
        assertThat(ModelSignatures.of(Map.of("prompt", "q", "prompt_input", "input"), false, List.of()))
                .matches(signature -> !signature.needsWaggle());
    }

    @Test
    void aRewardModelTrainedOnImplicitPromptsTakesAPromptAndACompletion() {
        assertThat(ModelSignatures.of(Map.of("chosen", "good", "rejected", "bad"), true, List.of())
                        .required())
                .containsExactly("prompt", "completion");
    }
}
