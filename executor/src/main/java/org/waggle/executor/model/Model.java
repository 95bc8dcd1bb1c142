package org.waggle.executor.model;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.ModelRecipe.RandomLlama;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.architecture.PlainLlama;
import org.waggle.executor.model.lora.LoraCheck;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.ImageTower;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.RandomAdapter;
import org.waggle.executor.model.policy.RandomWeights;
import org.waggle.executor.model.policy.ValueHead;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A recipe's model in its initial state.
 *
 * @param spec its description, without weights
 * @param weights source of the trainable weights
 * @param base source of an adapter's base weights; the same as {@code weights} without an adapter
 * @param hints warnings about the model to show to the user
 */
public record Model(ModelSpec spec, InitialWeights weights, InitialWeights base, List<Warning> hints)
        implements Serializable {

    public Model {
        hints = List.copyOf(hints);
    }

    /** Creates a model without hints. */
    public Model(ModelSpec spec, InitialWeights weights, InitialWeights base) {
        this(spec, weights, base, List.of());
    }

    /** Loads the model and its weights in this process. */
    public OpenPolicy open(ComputeSettings settings) {
        BaseFingerprint.requireUnchanged(spec, base);
        OpenPolicy opened = OpenPolicy.frozen(spec, settings, base).with(new ImageTower(spec, base, settings));
        if (!(spec.adapter() instanceof Lora lora)) {
            return opened;
        }
        try (opened) {
            return opened.adapted(spec, lora, weights.values(0, spec.parameters(), Precision.FLOAT32));
        }
    }

    /**
     * Returns a model with random weights.
     *
     * @param values number of classifier outputs; 0 for a language model
     */
    static Model random(String name, RandomLlama recipe, Seed runSeed, int values) {
        CharacterTokenizer tokenizer = new CharacterTokenizer(recipe.alphabet());
        PlainLlama llama = new PlainLlama(recipe, tokenizer.vocabulary());
        TextShape shape = values == 0 ? llama.shape() : llama.shape().asClassifier(values);
        RandomWeights weights =
                new RandomWeights(shape, recipe.initStd(), runSeed.at("model").at(name));
        Map<String, String> files = new TreeMap<>(files(tokenizer, llama, shape));
        if (!recipe.chatTemplate().isEmpty()) {
            files.put(ChatTemplate.FILE, recipe.chatTemplate());
        }
        return new Model(new ModelSpec(name, shape, files, recipe.prompts(), recipe.adapter()), weights, weights);
    }

    /** Returns a model for benchmarks. */
    public static Model of(DummyModel model) {
        return new Model(model.spec(), model.weights(), model.weights());
    }

    /** Returns this model with a value head beside its LM head. Weights that no file holds start at 0. */
    Model withValues(ValueHead head) {
        return head.values() == 0 ? this : new Model(spec.withValues(head), weights, base, hints);
    }

    /** Returns this model with the stored weights of its trained value head. */
    Model withCritic(StoredWeights critic) {
        return weights instanceof StoredWeights stored ? new Model(spec, stored.with(critic), base, hints) : this;
    }

    /** Returns this model with another prompt format. */
    public Model with(PromptRecipe prompts) {
        return new Model(spec.with(prompts), weights, base, hints);
    }

    /** Returns this model with further hints. */
    public Model withHints(List<Warning> more) {
        return new Model(
                spec,
                weights,
                base,
                Stream.concat(hints.stream(), more.stream()).toList());
    }

    /** Returns this classifier with another configuration. */
    Model with(ClassifierConfig config) {
        return new Model(spec.with(spec.adapter(), config.into(spec.files())), weights, base, hints);
    }

    /** Returns this model, renamed after the node (one policy of a run or swarm) that trains it. */
    public Model named(String node) {
        return new Model(spec.named(node), weights, base, hints);
    }

    /** Returns this model with the tokenizer from the given files, and without hints. */
    Model withTokenizer(Map<String, String> files) {
        return new Model(spec.with(spec.adapter(), OwnTokenizer.replaced(spec.files(), files)), weights, base);
    }

    /** Returns this model, whose adapter, if any, is saved with the fingerprint of its base. */
    Model withBaseFingerprint() {
        return new Model(BaseFingerprint.recorded(spec, base), weights, base, hints);
    }

    /** This model with a new adapter, which is trained instead of its weights. */
    Model withAdapter(Lora lora, ModelSource source, Seed runSeed) {
        ModelSpec adapted =
                spec.with(lora, AdapterConfig.beside(spec.files(), lora, source.path(), source.hub(), spec.modality()));
        return new Model(
                adapted,
                new RandomAdapter(
                        spec.shape(), lora, weights, runSeed.at("adapter").at(spec.name())),
                base,
                Stream.concat(hints.stream(), new LoraCheck(spec.shape(), lora).hints().stream())
                        .toList());
    }

    private static Map<String, String> files(CharacterTokenizer tokenizer, PlainLlama llama, TextShape shape) {
        int end = tokenizer.endOfSequence();
        int padding = tokenizer.padding();
        String config = llama.config(end, padding);
        Map<String, String> files = Map.of(
                Tokenizer.RULES_FILE, tokenizer.rules(),
                Tokenizer.CONFIG_FILE, tokenizer.config(shape.maxPositions()),
                ModelFolder.CONFIG, config,
                ModelFolder.GENERATION, generation(end, padding));
        return shape.hasLmHead()
                ? files
                : ClassifierConfig.of(files).withHead(shape.values()).into(files);
    }

    private static String generation(int endOfSequence, int padding) {
        return JsonNodeFactory.instance
                        .objectNode()
                        .put("do_sample", true)
                        .put("temperature", 1.0)
                        .put("eos_token_id", endOfSequence)
                        .put("pad_token_id", padding)
                        .toPrettyString()
                + "\n";
    }
}
