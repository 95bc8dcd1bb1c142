package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;

/** Where a model comes from. */
public sealed interface ModelRecipe extends Serializable {
    /** Matches the full hash of a Hub commit, to which a stored recipe pins the name of a model. */
    String COMMIT = "[0-9a-f]{40}";

    /** Returns the prompt format; plain text by default. */
    default PromptRecipe prompts() {
        return new PromptRecipe.Plain();
    }

    /**
     * Returns the recipe that loads this model from a checkpoint folder. With an adapter, the folder holds only the
     * adapter, whose training continues.
     */
    default Pretrained asTrained(String folder) {
        boolean isWhole = adapter() instanceof AdapterRecipe.None;
        AdapterRecipe adapter =
                isWhole ? adapter() : new AdapterRecipe.Kept(adapter().dropout());
        return new Pretrained(folder, prompts(), adapter, frozen());
    }

    /** Returns the adapter settings; full fine-tuning by default. */
    default AdapterRecipe adapter() {
        return new AdapterRecipe.None();
    }

    /** Returns the names that select the parameters which training leaves unchanged; none by default. */
    default List<String> frozen() {
        return List.of();
    }

    /**
     * A Llama decoder with random weights: normal with standard deviation {@code init-std}, norms 1.
     *
     * @param alphabet characters of its vocabulary, beside padding and end of sequence
     */
    @Doc("A randomly initialized Llama model with a character-level tokenizer.")
    record RandomLlama(
            @Doc("Characters of the vocabulary. Padding and EOS tokens are added.")
            String alphabet,

            @Default("96") @Doc("Hidden size, a multiple of heads.")
            int hiddenSize,

            @Default("256") @Doc("Intermediate size of the SwiGLU feed-forward layer.")
            int intermediateSize,

            @Default("2") @Doc("Number of decoder layers.") int layers,

            @Default("4") @Doc("Number of attention (query) heads.")
            int heads,

            @Default("2") @Doc("Number of key-value heads; divides heads (grouped-query attention).")
            int keyValueHeads,

            @Default("1024") @Doc("Context length in tokens: prompt plus completion.")
            int maxPositions,

            @Default("10000") @Doc("Base of the rotary position embeddings (RoPE).")
            double ropeTheta,

            @Default("true") @Doc("Whether the LM head shares the input embedding's weights.")
            boolean tiedEmbeddings,

            @Default("0.1") @Doc("Standard deviation of the initial weights.")
            double initStd,

            @Default("''")
            @Doc("Jinja chat template, which episodes need; its text must be in the alphabet. Empty for plain prompts.")
            String chatTemplate)
            implements ModelRecipe {
        public RandomLlama {
            Check.that(!alphabet.isEmpty(), "alphabet", "''", "must have at least one character");
            Check.that(
                    alphabet.chars().distinct().count() == alphabet.length(),
                    "alphabet",
                    alphabet,
                    "characters must be unique");
            Check.that(
                    heads >= 1 && hiddenSize >= 1 && hiddenSize % heads == 0,
                    "hidden-size",
                    hiddenSize,
                    "must be a positive multiple of heads " + heads);
            Check.that(
                    hiddenSize / heads % 2 == 0,
                    "hidden-size",
                    hiddenSize,
                    "hidden-size / heads must be even for rotary embeddings");
            Check.that(
                    keyValueHeads >= 1 && heads % keyValueHeads == 0,
                    "key-value-heads",
                    keyValueHeads,
                    "must divide heads " + heads);
            Check.that(intermediateSize >= 1, "intermediate-size", intermediateSize, "must be >= 1");
            Check.that(layers >= 1, "layers", layers, "must be >= 1");
            Check.that(maxPositions >= 2, "max-positions", maxPositions, "must be >= 2");
            Check.that(ropeTheta > 0, "rope-theta", ropeTheta, "must be > 0");
            Check.that(initStd > 0, "init-std", initStd, "must be > 0");
        }

        @Override
        public PromptRecipe prompts() {
            return chatTemplate.isEmpty() ? new PromptRecipe.Plain() : new PromptRecipe.Chat("", Map.of());
        }
    }

    @Doc("A pretrained model in Hugging Face format: config.json, safetensors weights (sharded or not) and"
            + " tokenizer.json.")
    record Pretrained(
            @Shorthand
            @Resource(Resource.Kind.MODEL)
            @Doc("Model folder (a local path or Hadoop URI) or Hugging Face Hub id (org/name or org/name@revision).")
            String path,

            @Auto(Choice.PROMPTS) @Doc("Prompt format: plain text or the chat template.")
            PromptRecipe prompts,

            @Default("none") @Doc("Full fine-tuning or a LoRA adapter.")
            AdapterRecipe adapter,

            @Default("auto")
            @Doc("Input of an encoder reward model: pair (the tokenizer's text pair), joined (one text),"
                    + " completion, or auto (as it was trained, else pair). Saved with the model.")
            EncoderInput input,

            @Default("false")
            @Doc("Whether an encoder reward model truncates inputs to its context length, the longer text first."
                    + " Saved with the model.")
            boolean truncate,

            @Default("''")
            @Doc("EOS token in place of the tokenizer's. By default, the token that ends a chat turn, if the model does"
                    + " not stop at it. Saved with the model.")
            String eosToken,

            @Default("auto")
            @Doc(
                    "Quantization of the frozen linear layers: nf4 or fp4 (4 bits; training needs an adapter), none, or auto (as the"
                            + " folder is stored, or its adapter was trained).")
            Quantization quantization,

            @Default("''")
            @Doc(
                    "Padding token in place of the tokenizer's. A reward model scores the last token that is not padding. Saved with the model.")
            String padToken,

            @Default("''") @Doc("Text of a Jinja chat template in place of the model's. Saved with the model.")
            String chatTemplate,

            @Default("[]")
            @Doc(
                    "Parameters that are not trained, by consecutive parts of their names, such as [embed_tokens, layers.0];"
                            + " * stands for any one part. With LoRA, those of the adapter.")
            List<String> frozen,

            @Default("{}") @Doc("Image sizes of a vision-language model. Saved with the model.")
            ImageRecipe images)
            implements ModelRecipe {
        public Pretrained {
            Check.that(!path.isBlank(), "path", "''", "must be a model folder");
            frozen = List.copyOf(frozen);
        }

        /** Whether it changes the files of the model's tokenizer or processor. */
        public boolean editsFiles() {
            return !(eosToken + padToken + chatTemplate).isEmpty() || !images.equals(ImageRecipe.UNCHANGED);
        }

        /** Creates settings that keep the input format, tokenizer, quantization and image sizes of the folder. */
        public Pretrained(String path, PromptRecipe prompts, AdapterRecipe adapter, List<String> frozen) {
            this(
                    path,
                    prompts,
                    adapter,
                    EncoderInput.AUTO,
                    false,
                    "",
                    Quantization.AUTO,
                    "",
                    "",
                    frozen,
                    ImageRecipe.UNCHANGED);
        }
    }

    /** A model that takes its architecture from a model folder, without loading that folder's weights. */
    @Doc("A diffusion model with random weights, built from the configuration files of a diffusers folder.")
    record FromConfig(
            @Resource(Resource.Kind.DRIVER)
            @Doc("Folder with model_index.json and its components' configurations; weights are not read.")
            String path,

            @Default("plain") @Doc("Classifier-free guidance.")
            PromptRecipe prompts)
            implements ModelRecipe {
        public FromConfig {
            Check.that(!path.isBlank(), "path", "''", "must be a model folder");
        }
    }

    /**
     * A separately trained copy of another model. Its settings are the original's; see {@link Recipe#model}.
     *
     * @param model name of the original
     */
    @Doc("A copy of another model, taken anew each time training switches to it. Training the copy leaves the"
            + " original unchanged.")
    record Copy(
            @Doc("Name of the model to copy. An earlier phase must use it.")
            String model) implements ModelRecipe {
        /** Returns the validation errors of the copy with this name, one sentence each. */
        List<String> contradictions(String name, Recipe recipe) {
            ModelRecipe original = recipe.models().get(model);
            if (original == null || original instanceof Copy) {
                return List.of(Conflict.invalid(
                        "models." + name + ".model", "%s (must name another model that is not itself a copy)", model));
            }
            return recipe.phases().stream()
                    .filter(phase -> List.of(name, model).contains(phase.model()))
                    .limit(1)
                    .filter(phase -> phase.model().equals(name))
                    .map(phase -> phase.invalid(
                            "model", "%s (must come after a phase of %s, which it is a copy of)", name, model))
                    .toList();
        }
    }
}
