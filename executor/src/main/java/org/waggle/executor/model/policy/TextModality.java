package org.waggle.executor.model.policy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.engine.decoding.BatchInvarianceCheck;
import org.waggle.executor.prompt.Pooling;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.TokenizerEdits;
import org.waggle.executor.prompt.image.ProcessorEdits;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.TokenizerFiles;

/** The behavior of language models and classifiers. */
record TextModality(TextShape shape) implements Modality {
    private static final int PREVIEWS = 4;

    @Override
    public String mediaType() {
        return Attachment.TEXT;
    }

    @Override
    public TokenCost tokenCost() {
        return TokenCost.TEXT;
    }

    @Override
    public boolean isClassifier() {
        return !shape.hasLmHead();
    }

    @Override
    public int values() {
        return shape.values();
    }

    @Override
    public int valueInputs() {
        return shape.hidden();
    }

    @Override
    public Modality with(ValueHead head) {
        return new TextModality(head.addedTo(shape));
    }

    @Override
    public Modality with(PromptRecipe prompts) {
        return this;
    }

    @Override
    public TextShape asClassifier(int outputs) {
        return shape.asClassifier(outputs);
    }

    @Override
    public String weightsFile() {
        return WeightFiles.MODEL;
    }

    @Override
    public SortedMap<String, MediaShape.Frozen> frozen() {
        return Collections.emptySortedMap();
    }

    @Override
    public List<Parameter> quantizable() {
        return shape.layout().parameters().stream().filter(Parameter::isLinear).toList();
    }

    @Override
    public String peftTask() {
        return shape.hasLmHead() ? "CAUSAL_LM" : "SEQ_CLS";
    }

    @Override
    public boolean savesWithAdapter(String file) {
        return file.equals(Tokenizer.MODEL_FILE) ? isClassifier() : !file.equals(Tokenizer.GENERATION_FILE);
    }

    @Override
    public Map<String, String> editedFiles(ModelSpec spec, Pretrained recipe) {
        Tokenizer tokenizer =
                TokenizerCache.prompts(spec.files(), new PromptRecipe.Plain()).tokenizer();
        return ProcessorEdits.applied(TokenizerEdits.applied(spec.files(), recipe, tokenizer), recipe.images());
    }

    @Override
    public Prompts prompts(ModelSpec spec) {
        if (spec.prompts() instanceof PromptRecipe.Guided) {
            throw RunException.input("Invalid prompts: guided (must be plain or chat for a language model)");
        }
        Prompts prompts = TokenizerCache.prompts(spec.files(), spec.prompts());
        if (shape.isEncoder()) {
            return prompts.encoded(TokenizerCache.encoderFormat(spec, ClassifierConfig.of(spec.files())));
        }
        // Rejects a decoder without an EOS token when it is opened, not in its first step.
        if (!TokenizerFiles.lackConfig(spec.files())) {
            prompts.tokenizer().endOfSequence();
        }
        if (shape.hasLmHead()) {
            return prompts;
        }
        ClassifierConfig config = ClassifierConfig.of(spec.files());
        return config.scoredToken() == ScoredToken.LAST
                ? prompts.pooled(new Pooling(config.padding()))
                : prompts.scoring();
    }

    @Override
    public String vocabularyText(ModelSpec spec) {
        return prompts(spec)
                .tokenizer()
                .decode(IntStream.range(0, shape.vocabulary()).toArray());
    }

    @Override
    public int withinContext(long tokens) {
        return (int) Math.min(shape.maxPositions(), tokens);
    }

    @Override
    public void validate(SamplingSettings settings) {
        // All of them apply.
    }

    @Override
    public void validate(Problem problem, int[] prompt, SamplingSettings settings) {
        if (prompt.length == 0 || prompt.length + settings.maxTokens() > shape.maxPositions()) {
            throw RunException.input(
                    "Invalid prompt: %d tokens%s (must be 1 to the context length %d minus max-tokens %d)",
                    prompt.length, Term.OF_PROBLEM.of(problem.id()), shape.maxPositions(), settings.maxTokens());
        }
    }

    @Override
    public SamplingDefaults samplingDefaults() {
        // An encoder generates nothing, so its short context must not limit a policy in the same recipe.
        int maxTokens = shape.isEncoder() ? Integer.MAX_VALUE : shape.maxPositions() / 2;
        return new SamplingDefaults(maxTokens, PREVIEWS, Math.max(1, shape.maxPositions() / 4));
    }

    @Override
    public int firstBatchDifference(ComputeSettings settings) {
        if (shape.isEncoder()) {
            return 0;
        }
        DummyModel model = DummyModel.of(shape.probe());
        WeightPieces weights = new WeightPieces(model.weights(), model.spec().parameters(), settings.precision());
        try (OpenPolicy policy = OpenPolicy.of(model.spec(), settings, weights)) {
            return new BatchInvarianceCheck(policy.policy(), policy.tokenizer())
                    .firstDifference()
                    .orElse(0);
        }
    }

    @Override
    public String reproducibility() {
        return shape.isEncoder() ? "does not apply to an encoder" : "batch-invariant on this hardware";
    }

    @Override
    public List<String> gpuWarnings() {
        return List.of();
    }

    @Override
    public <T> T select(Function<TextShape, T> text, Function<MediaShape, T> media) {
        return text.apply(shape);
    }
}
