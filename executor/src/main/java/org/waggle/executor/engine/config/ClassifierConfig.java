package org.waggle.executor.engine.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** The keys of {@code config.json} that describe a reward model's head and pooling. Immutable. */
public final class ClassifierConfig {
    private static final String FILE = "config.json";
    private static final String PROMPTS = "waggle_prompts";
    private static final String SCORED_TOKEN = "waggle_scored_token";
    private static final String INPUT = "waggle_input";
    private static final String TRUNCATE = "waggle_truncate";
    private static final String SEPARATOR = "waggle_separator";
    private static final String PADDING = "pad_token_id";
    private static final String LABELS = "id2label";
    private static final String PROBLEM = "problem_type";
    private static final String REGRESSION = "regression";

    private final ObjectNode root;

    private ClassifierConfig(ObjectNode root) {
        this.root = root;
    }

    /**
     * Parses the configuration among a model's files.
     *
     * @throws RunException if it is not a JSON object
     */
    public static ClassifierConfig of(Map<String, String> files) {
        if (UntrustedJson.tree(files.getOrDefault(FILE, "{}"), FILE) instanceof ObjectNode root) {
            return new ClassifierConfig(root);
        }
        throw RunException.input("Cannot read %s: not a JSON object", FILE);
    }

    /** Returns a copy of a model's files, keyed by name, in which {@code config.json} holds this configuration. */
    public Map<String, String> into(Map<String, String> files) {
        Map<String, String> all = new TreeMap<>(files);
        all.put(FILE, root.toPrettyString() + "\n");
        return all;
    }

    /** Whether Waggle trained the head. Its rows are then an ensemble of reward heads, not classes. */
    public boolean isTrainedHere() {
        return root.has(PROMPTS) || root.has(SCORED_TOKEN);
    }

    /** Returns whether the model was trained on prompts without a chat template. */
    public boolean hasPlainPrompts() {
        return root.path(PROMPTS).asText().equals("plain");
    }

    /** Returns whether the configuration has a decoder's scored token or an encoder's input format. */
    public boolean recordsPooling() {
        return root.has(SCORED_TOKEN) || root.has(INPUT);
    }

    /** Returns the token at which the score is read. */
    public ScoredToken scoredToken() {
        if (!root.has(SCORED_TOKEN)) {
            return ScoredToken.LAST;
        }
        return Stream.of(ScoredToken.values())
                .filter(token -> token.stored().equals(root.path(SCORED_TOKEN).asText()))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Cannot read %s: %s is %s (must be last or end-of-turn)",
                        FILE, SCORED_TOKEN, root.path(SCORED_TOKEN)));
    }

    /**
     * Returns whether the configuration names a sequence classification class. A base encoder's configuration does not.
     */
    public boolean isClassifier() {
        return Architectures.isClassifier(node());
    }

    /** Returns the {@code model_type}. */
    public String modelType() {
        return node().text("model_type", "");
    }

    /** Returns the standard deviation of newly initialized matrices. */
    public double initializerRange() {
        return node().number("initializer_range", 0.02);
    }

    /** Returns an encoder's input format; never {@code AUTO}. */
    public EncoderInput input() {
        return EncoderInput.valueOf(
                node().oneOf(INPUT, "pair", "joined", "completion").toUpperCase(Locale.ROOT));
    }

    /** Whether an encoder truncates overlong input. */
    public boolean truncates() {
        return node().flag(TRUNCATE, false);
    }

    /** Returns a copy that records an encoder's input format; {@code AUTO} records the current format. */
    public ClassifierConfig withInput(EncoderInput input) {
        String name = (input == EncoderInput.AUTO ? input() : input).name().toLowerCase(Locale.ROOT);
        return new ClassifierConfig(root.deepCopy().put(INPUT, name));
    }

    /** Returns a copy with truncation enabled. */
    public ClassifierConfig truncating() {
        return new ClassifierConfig(root.deepCopy().put(TRUNCATE, true));
    }

    /** Returns the text between the steps that the model was trained to score; empty if it scores whole texts. */
    public String separator() {
        return node().text(SEPARATOR, "");
    }

    /** Returns a copy that records the step separator; the empty string records none. */
    public ClassifierConfig withSeparator(String separator) {
        ObjectNode changed = root.deepCopy();
        return new ClassifierConfig(
                separator.isEmpty() ? changed.without(SEPARATOR) : changed.put(SEPARATOR, separator));
    }

    private ConfigNode node() {
        return new ConfigNode(root, FILE);
    }

    /** Returns the id of the padding token, or -1 without one. */
    public int padding() {
        return Multimodal.textKeys(root).path(PADDING).asInt(-1);
    }

    /** Returns whether the configuration specifies the classification head's class labels or their number. */
    public boolean hasLabels() {
        return root.hasNonNull(LABELS) || root.hasNonNull("num_labels");
    }

    /** Returns the names of the class labels in the order of the head's outputs, [count]. */
    public List<String> labels(int count) {
        return IntStream.range(0, count)
                .mapToObj(label -> root.path(LABELS).path(String.valueOf(label)).asText("LABEL_" + label))
                .toList();
    }

    /**
     * Returns whether the class labels, if there are several, are mutually exclusive, so that their probabilities come
     * from a softmax.
     */
    public boolean hasExclusiveLabels() {
        return !isTrainedHere()
                && !Set.of("multi_label_classification", REGRESSION)
                        .contains(root.path(PROBLEM).asText());
    }

    /** Returns a copy for a decoder with a new classification head: unnamed labels and no padding token. */
    public ClassifierConfig withHead(int labels) {
        ObjectNode changed = root.deepCopy();
        textKeys(changed).putNull(PADDING);
        return new ClassifierConfig(changed).withEncoderHead(labels);
    }

    /**
     * Returns a copy for an encoder with a new classification head. Keeps the padding token, on which RoBERTa's
     * position ids depend.
     */
    public ClassifierConfig withEncoderHead(int labels) {
        ObjectNode changed = root.deepCopy();
        changed.putArray("architectures").add(Architectures.classifier(node()));
        changed.remove(List.of("num_labels", PROBLEM));
        return new ClassifierConfig(changed).imported().withLabels(labels);
    }

    /** Returns a copy with {@code count} class labels, which have transformers' default names. */
    public ClassifierConfig withLabels(int count) {
        ObjectNode changed = root.deepCopy();
        ObjectNode names = changed.putObject(LABELS);
        ObjectNode ids = changed.putObject("label2id");
        for (int label = 0; label < count; label++) {
            names.put(String.valueOf(label), "LABEL_" + label);
            ids.put("LABEL_" + label, label);
        }
        return new ClassifierConfig(changed);
    }

    /**
     * Returns a copy for a regression head that predicts one rating per attribute. The attribute names become the
     * labels of the head's outputs.
     */
    public ClassifierConfig withAttributes(List<String> attributes) {
        ObjectNode changed = root.deepCopy().put(PROBLEM, REGRESSION);
        ObjectNode names = changed.putObject(LABELS);
        ObjectNode ids = changed.putObject("label2id");
        for (int label = 0; label < attributes.size(); label++) {
            names.put(String.valueOf(label), attributes.get(label));
            ids.put(attributes.get(label), label);
        }
        return new ClassifierConfig(changed);
    }

    /** Returns whether all outputs of the head estimate one reward, so that their mean is the score. */
    public boolean isEnsemble() {
        return isTrainedHere() && !root.path(PROBLEM).asText().equals(REGRESSION);
    }

    /**
     * Returns a copy without Waggle's prompt format, scored token and separator, for a head that another library
     * trained.
     */
    public ClassifierConfig imported() {
        return new ClassifierConfig(root.deepCopy().remove(List.of(PROMPTS, SCORED_TOKEN, SEPARATOR)));
    }

    /** Returns a copy with the given padding token. */
    public ClassifierConfig withPadding(int id) {
        ObjectNode changed = root.deepCopy();
        textKeys(changed).put(PADDING, id);
        return new ClassifierConfig(changed);
    }

    private static ObjectNode textKeys(ObjectNode config) {
        return (ObjectNode) Multimodal.textKeys(config);
    }

    /** Returns a copy that records the scored token. */
    public ClassifierConfig scoredAt(ScoredToken token) {
        return new ClassifierConfig(root.deepCopy().put(SCORED_TOKEN, token.stored()));
    }

    /** Returns a copy that records the prompt format and scored token of a training run. */
    public ClassifierConfig trained(PromptRecipe prompts, ScoredToken token) {
        return trained(prompts).scoredAt(token);
    }

    /** Returns a copy that records the prompt format of a training run. */
    public ClassifierConfig trained(PromptRecipe prompts) {
        String format = prompts instanceof PromptRecipe.Chat ? "chat" : "plain";
        return new ClassifierConfig(root.deepCopy().put(PROMPTS, format));
    }
}
