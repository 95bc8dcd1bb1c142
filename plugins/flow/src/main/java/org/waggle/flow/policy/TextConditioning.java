package org.waggle.flow.policy;

import java.io.Serializable;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.LruCache;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.flow.network.ClipText;
import org.waggle.flow.network.Part;

/**
 * The frozen text encoders of a pipeline; none for an unconditional model.
 *
 * @param length tokens that a prompt is padded to
 * @param inversions the tokens of a textual inversion's further vectors, by its first token
 */
public record TextConditioning(List<Encoder> encoders, int length, Map<Integer, List<Integer>> inversions)
        implements Serializable {
    /** No conditioning: the model ignores prompts, which are used only by rewards and for display. */
    public static final TextConditioning NONE = new TextConditioning(List.of(), Integer.MAX_VALUE, Map.of());

    private static final int CACHED_PROMPTS = 64;

    /** Files of a placeholder tokenizer that encodes any prompt as the single token 0. */
    private static final Map<String, String> NO_TOKENIZER =
            Map.of(Tokenizer.RULES_FILE, """
                {"version": "1.0", "added_tokens": [],
                 "normalizer": {"type": "Replace", "pattern": {"Regex": "[\\\\s\\\\S]"}, "content": ""},
                 "post_processor": {"type": "TemplateProcessing",
                   "single": [{"SpecialToken": {"id": "<unconditional>", "type_id": 0}}], "pair": [],
                   "special_tokens": {"<unconditional>": {"id": "<unconditional>", "ids": [0], "tokens": ["<unconditional>"]}}},
                 "model": {"type": "WordLevel", "vocab": {"<unconditional>": 0}, "unk_token": "<unconditional>"}}
                """, Tokenizer.CONFIG_FILE, "{}");

    /** Recently used encoder outputs. The encoders are frozen, so entries stay valid across policy versions. */
    private static final LruCache<List<Object>, float[]> CACHE = new LruCache<>(CACHED_PROMPTS);

    /** A text encoder with the files of its tokenizer. */
    public record Encoder(Part network, Map<String, String> tokenizerFiles) implements Serializable {
        Tokenizer tokenizer() {
            return TokenizerCache.prompts(tokenizerFiles, new PromptRecipe.Plain())
                    .tokenizer();
        }
    }

    /** Returns the files of the first text encoder's tokenizer, whose token ids are used to store prompts. */
    Map<String, String> tokenizerFiles() {
        return encoders.isEmpty() ? NO_TOKENIZER : encoders.get(0).tokenizerFiles();
    }

    int[] tokens(String prompt) {
        return TokenizerCache.prompts(tokenizerFiles(), new PromptRecipe.Plain())
                .tokenizer()
                .encodeSequence(prompt);
    }

    /** Returns a prompt with all vectors of each textual inversion, unless the prompt spells them out itself. */
    int[] expanded(int[] prompt) {
        IntStream.Builder all = IntStream.builder();
        for (int i = 0; i < prompt.length; i++) {
            all.add(prompt[i]);
            List<Integer> further = inversions.getOrDefault(prompt[i], List.of());
            if (i + 1 == prompt.length || !further.contains(prompt[i + 1])) {
                further.forEach(all::add);
            }
        }
        return all.build().toArray();
    }

    /**
     * Returns one encoder's output for a prompt. Prompts are encoded one at a time, so no batch affects the rounding.
     */
    float[] encode(int index, int[] prompt, ComputeSettings settings) {
        Encoder encoder = encoders.get(index);
        List<Object> key =
                List.of(encoder.network().id(), encoder.tokenizerFiles(), length, settings, IntBuffer.wrap(prompt));
        return CACHE.of(key, () -> {
            int[] tokens = index == 0 ? expanded(prompt) : encoder.tokenizer().encodeSequence(words(prompt));
            return encoder.network()
                    .use(settings, network -> network.infer(ClipText.inputs(tokens, encoder.tokenizer(), length)))[0];
        });
    }

    /**
     * Decodes a prompt's tokens to text. CLIP's tokenizer ignores case and spacing, so the result tokenizes as the
     * original text does.
     */
    private String words(int[] prompt) {
        return encoders.get(0)
                .tokenizer()
                .decodeVerbatim(Arrays.copyOfRange(prompt, 1, prompt.length - 1))
                .replace("</w>", " ");
    }
}
