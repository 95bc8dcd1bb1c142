package org.waggle.executor.prompt;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.executor.prompt.image.TinyVision.chat;
import static org.waggle.executor.prompt.image.TinyVision.problem;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.TinyVision;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.Truncation;

@ExtendWith(TinyVision.Installed.class)
class PromptImagesTest {
    private static final PromptRecipe CHAT = new PromptRecipe.Chat("", Map.of());
    private static final String ASKED =
            "{'role': 'user', 'content': [{'type': 'text', 'text': 'Is '}, {'type': 'image'}]}";
    private static final String TWO_TURNS = ASKED + ", {'role': 'assistant', 'content': 'No'}, " + ASKED;

    private static Prompts prompts() {
        return TokenizerCache.prompts(TinyVision.files(), CHAT);
    }

    private static Prompts promptsWith(String file, String text) {
        Map<String, String> files = new TreeMap<>(TinyVision.files());
        files.put(file, text);
        return TokenizerCache.prompts(files, CHAT);
    }

    private static String shown(int[] tokens) {
        return prompts().tokenizer().decodeVerbatim(tokens).replace(" image tokens", "");
    }

    private static String trained(MaskedTokens tokens) {
        return shown(IntStream.range(0, tokens.length())
                .filter(i -> tokens.mask()[i])
                .map(i -> tokens.ids()[i])
                .toArray());
    }

    private static JsonNode messages(Problem problem) {
        return Chats.tree(problem.chat()).path(Chats.MESSAGES);
    }

    @Test
    void theImagesOfATextStartItsUserMessageAndHaveTheirOwnIds() {
        int[] tokens = prompts().tokens(problem("Same?", "ab", "cde"));

        assertThat(shown(tokens)).isEqualTo("u:([2])([3])Same?<eos>a:");
        assertThat(IntStream.of(tokens).filter(ImageIds::isImage).toArray())
                .startsWith(ImageIds.of("ab".getBytes(US_ASCII), "{}", 2))
                .endsWith(ImageIds.of("cde".getBytes(US_ASCII), "{}", 3));
        assertThat(prompts().tokenizer().decode(tokens)).isEqualTo("u:()()Same?a:");
        assertThat(prompts().tokens(problem("Same?", "ab", "cdf"))).isNotEqualTo(tokens);
    }

    @Test
    void aPlainPromptKeepsItsPlaceholdersAndOtherwiseBecomesAMessage() {
        Prompts plain = TokenizerCache.prompts(TinyVision.files(), new PromptRecipe.Plain());

        assertThat(shown(plain.tokens(problem("See <image>.", "ab")))).isEqualTo("See ([2]).");
        assertThat(shown(plain.tokens(problem("See.", "ab")))).isEqualTo("u:([2])See.<eos>a:");
        assertThat(shown(plain.tokens(problem("See.")))).isEqualTo("See.");
        assertThat(shown(prompts().tokens(problem("u:See <image><eos>a:", "ab"))))
                .isEqualTo("u:See ([2])<eos>a:");
    }

    @Test
    void textIsWrappedInAPartOnlyForATemplateThatNeedsIt() {
        assertThat(prompts().text(problem("Hi"))).isEqualTo("u:Hi<eos>a:");

        Prompts both = promptsWith(ChatTemplate.FILE, "{{ 'Q ' + messages[0].content }}");
        assertThat(both.text(problem("Hi"))).isEqualTo("Q Hi");
        assertThat(both.text(problem("Hi", "ab"))).isEqualTo("u:<image>Hi<eos>a:");
    }

    @Test
    void aConversationTrainsOnItsRepliesAndNotOnItsImages() {
        MaskedTokens all = MaskedTokens.of(prompts().conversation(chat(TWO_TURNS, "ab", "cde"), "Yes"));

        assertThat(shown(all.ids())).isEqualTo("u:Is ([2])<eos>a:No<eos>u:Is ([3])<eos>a:Yes<eos>");
        assertThat(trained(all)).isEqualTo("No<eos>Yes<eos>");
        assertThat(all.ids()).startsWith(prompts().tokens(chat(TWO_TURNS, "ab", "cde")));
    }

    @Test
    void aPlaceholderInACompletionIsAnOrdinaryToken() {
        for (Prompts prompts : List.of(prompts(), prompts().pooled(new Pooling(-1)))) {
            assertThat(shown(MaskedTokens.of(prompts.reply(problem("Q", "ab"), "<image><row>"))
                            .ids()))
                    .isEqualTo("u:([2])Q<eos>a:<image><row><eos>");
        }
    }

    @Test
    void aPrefillInPartsIsContinued() {
        Problem asked = chat(ASKED + ", {'role': 'assistant', 'content': [{'type': 'text', 'text': 'It is'}]}", "ab");
        Chat continued =
                new Chat(Chats.tree(asked.chat()).put(Prefill.KEY, true).toString());

        assertThat(shown(prompts().tokens(new Problem("p", "", continued, "", asked.extra()))))
                .isEqualTo("u:Is ([2])<eos>a:It is");
    }

    @Test
    void trlsTokensKeepTheirImagesWhenTheyAreStored() {
        Problem problem = chat(ASKED, "ab");
        JsonNode reply = messages(chat("{'role': 'assistant', 'content': 'No'}"));
        TrlTokens trl = new TrlTokens(prompts(), JsonNodeFactory.instance.objectNode(), problem);

        MaskedTokens whole = trl.whole(messages(problem), reply);
        MaskedTokens stored = MaskedTokens.storedIn(MaskedTokens.store(List.of(whole), problem))
                .get(0);

        assertThat(stored.ids()).isEqualTo(whole.ids()).startsWith(prompts().tokens(problem));
        assertThat(trained(stored)).isEqualTo("u:Is ()<eos>a:No<eos>");
        assertThat(trained(trl.withoutPrompt(messages(problem), List.of(whole)).get(0)))
                .isEqualTo("No<eos>");
        MaskedTokens turns = trl.assistantTurns(messages(problem), reply);
        assertThat(turns.ids()).isEqualTo(whole.ids());
        assertThat(trained(turns)).isEqualTo("No<eos>");
    }

    @Test
    void anEpisodeShowsTheImagesInItsFirstPromptOnly() {
        Problem problem = problem("Go", "ab");
        EpisodeFormat format = new EpisodeFormat(prompts(), Chats.of(problem), problem);

        assertThat(format.prompt()).isEqualTo(prompts().tokens(problem));
        assertThat(shown(format.bridge(List.of(Observation.user("On")), true))).isEqualTo("u:On<eos>a:");
    }

    @Test
    void imagesAndPlaceholdersMustBeEqualInNumber() {
        assertThatThrownBy(() -> prompts().tokens(chat(ASKED, "ab", "cd")))
                .hasMessageStartingWith("Invalid prompt of problem p: it has 2 images and 1 placeholder (must");
        assertThatThrownBy(() -> prompts().validate(chat(TWO_TURNS, "ab")))
                .hasMessageContaining("it has 1 image and 2 placeholders");
        assertThatThrownBy(() -> prompts().validate(problem("What is <image>?")))
                .hasMessageContaining("it has 0 images and 1 placeholder");
        assertThatThrownBy(() -> prompts().tokens(problem("What is <row>?", "ab")))
                .hasMessageContaining("its images take 2 tokens, but token 98 occurs 3 times");
    }

    @Test
    void aDamagedImageIsNamed() {
        assertThatThrownBy(() -> prompts().tokens(problem("Q", "ab", "?b")))
                .hasMessage("Cannot read the image: unknown format (image 2 of problem p)");
        assertThatThrownBy(() -> prompts().validate(problem("Q", "a?")))
                .hasMessage("Cannot read the image: it is truncated (image 1 of problem p)");
    }

    @Test
    void aModelOfTextRefusesImages() {
        Map<String, String> files = new TreeMap<>(TinyVision.files());
        files.put(Tokenizer.MODEL_FILE, "{\"model_type\": \"llama\"}");
        Prompts text = TokenizerCache.prompts(files, new PromptRecipe.Plain());

        assertThat(text.readsImages()).isFalse();
        assertThatThrownBy(() -> text.validate(problem("Q", "ab")))
                .hasMessageStartingWith("Cannot show images to the model: model_type llama reads only text (");
    }

    @Test
    void anUnsupportedProcessorStopsImagesButNotText() {
        Prompts prompts = promptsWith(ImageProcessor.IMAGE_FILE, "{\"do_pan_and_scan\": true}");

        prompts.validate(problem("Hi"));
        assertThat(shown(prompts.tokens(problem("Hi")))).isEqualTo("u:Hi<eos>a:");
        assertThatThrownBy(() -> prompts.tokens(problem("Hi", "ab"))).hasMessage("Unsupported do_pan_and_scan");
    }

    @Test
    void truncationNeverCutsAnImage() {
        Problem problem = problem("Same?", "abcd");
        MaskedTokens all = MaskedTokens.of(prompts().reply(problem, "Yes"));

        assertThat(shown(new LengthLimit(Truncation.KEEP_START, 18).cut(all).ids()))
                .isEqualTo("u:([4])Same?<eos>a:Ye");
        assertThatThrownBy(() -> new LengthLimit(Truncation.KEEP_START, 5).cut(all))
                .hasMessageStartingWith("Cannot truncate 20 tokens to 5: that would cut an image");
        assertThatThrownBy(() -> prompts().tokens(new LengthLimit(Truncation.KEEP_END, 11).storedIn(problem)))
                .hasMessageStartingWith("Cannot truncate 16 tokens to 11: that would cut an image");
    }

    @Test
    void anImageMayExceedTheLongestStringOfAJsonParser() {
        byte[] large = new byte[16 << 20];

        assertThat(ProblemImages.of(ProblemImages.with(problem("Q"), List.of(large, new byte[1]))))
                .extracting(image -> image.length)
                .containsExactly(large.length, 1);
    }
}
