package org.waggle.executor.model;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.config.QuantizationConfig;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.policy.Modality;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.policy.ValueHead;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.model.storage.StoredTensors;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.model.unread.UnreadWeights;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.TokenizerFiles;

/**
 * A model in Hugging Face layout: {@code config.json}, {@code model.safetensors} or several files with an index,
 * {@code tokenizer.json} and the small files beside them.
 *
 * @param baseRevision commit of an adapter's hub base; empty for the revision in its configuration
 * @param readsIds whether the model is only given token ids, and so needs no {@code tokenizer_config.json}
 */
public record ModelFolder(Storage storage, Path folder, String baseRevision, boolean readsIds) {
    /** File name of the model configuration. */
    public static final String CONFIG = "config.json";

    /** File name of the default generation settings. */
    public static final String GENERATION = Tokenizer.GENERATION_FILE;

    /** The SentencePiece model, which only converters read. Its bytes are held as ISO 8859-1 characters. */
    static final String SENTENCEPIECE = "tokenizer.model";

    private static final long LARGEST_TEXT_BYTES = 1L << 27;

    private static final int MAX_TEMPLATES = 100;
    private static final List<String> OF_AN_ADAPTER = List.of(AdapterConfig.FILE, BaseFingerprint.FILE);

    static final List<String> CARRIED = Stream.of(
                    List.of(CONFIG, GENERATION, SENTENCEPIECE, ChatTemplate.FILE, ChatTemplate.PROCESSOR_FILE),
                    MultimodalNames.PROCESSOR_FILES,
                    TokenizerFiles.NAMES)
            .flatMap(List::stream)
            .toList();

    /** Creates a folder without a pinned base revision: an adapter uses the revision in its own configuration. */
    public ModelFolder(Storage storage, Path folder) {
        this(storage, folder, "", false);
    }

    /**
     * Opens the model and checks the shapes of its weights, without loading them.
     *
     * @param prompts the prompt format
     * @throws RunException if a file is missing or damaged, or the weights don't match the configuration
     */
    public Model model(String name, PromptRecipe prompts) {
        Model model = storage.exists(new Path(folder, AdapterConfig.FILE))
                ? new AdapterFolder(storage, folder, baseRevision).model(name, prompts)
                : ModelFormat.of(this)
                        .map(format -> format.open(this, name, Optional.empty()).with(prompts))
                        .orElseGet(() -> fullModel(name, prompts));
        if (!model.spec().isClassifier()) {
            return model;
        }
        ClassifierConfig stored = ClassifierConfig.of(model.spec().files());
        ClassifierConfig config = stored.hasLabels()
                ? stored
                : stored.withLabels(model.spec().text().values());
        return model.with(ModelMigration.classifier(config, this));
    }

    /**
     * Returns the model's description, without weights. For a folder in a plugin's {@link ModelFormat}, the weight
     * files need not exist.
     */
    public ModelSpec spec() {
        String name = "model";
        return ModelFormat.of(this)
                .filter(any -> !has(AdapterConfig.FILE))
                .map(format -> format.open(this, name, Optional.of(new Seed(0))))
                .orElseGet(() -> model(name, new PromptRecipe.Plain()))
                .spec();
    }

    /** Returns the folder's architecture with random weights. */
    Model random(String name, PromptRecipe prompts, Seed seed) {
        return ModelFormat.of(this)
                .orElseThrow(() -> RunException.input(
                        "Invalid models.%s.path: %s (must be a diffusers folder for from-config; random-llama is a"
                                + " random language model)",
                        name, folder))
                .open(this, name, Optional.of(seed))
                .with(prompts);
    }

    /** Returns whether the folder has a file. */
    public boolean has(String file) {
        return storage.exists(new Path(folder, file));
    }

    /** Returns the run that has this folder in one of its checkpoints. */
    public Optional<RunFolder> run() {
        return Optional.ofNullable(folder.getParent())
                .filter(checkpoint -> checkpoint.getName().matches("step-\\d+"))
                .map(Path::getParent)
                .map(Path::getParent)
                .map(RunFolder::new)
                .filter(run -> storage.exists(run.recipe()));
    }

    /**
     * Reads the model's shape. If a classifier's configuration lists no labels, their number is the number of rows of
     * its head.
     */
    private TextShape shape(String config) {
        TextShape shape = ModelConfig.read(config, new Path(folder, CONFIG).toString());
        if (isBaseEncoder(shape)) {
            return ClassifierHead.withPooler(shape, Predicate.not(tensors(shape)::has));
        }
        if (shape.hasLmHead() || ClassifierConfig.of(Map.of(CONFIG, config)).hasLabels()) {
            return shape;
        }
        try (WeightFiles files = WeightFiles.open(storage, new Path(folder, WeightFiles.MODEL))) {
            long[] head = PackedTensor.spec(files, ClassifierHead.output(shape)).shape();
            return head.length == 2 && head[0] >= 1 && head[1] == shape.hidden()
                    ? shape.asClassifier((int) head[0])
                    : shape;
        }
    }

    /** Whether the folder holds an encoder without a classification head. */
    private boolean isBaseEncoder(TextShape shape) {
        return shape.isEncoder()
                && !ClassifierConfig.of(Map.of(CONFIG, text(CONFIG))).isClassifier();
    }

    private Model fullModel(String name, PromptRecipe prompts) {
        if (!storage.exists(new Path(folder, CONFIG))) {
            throw RunException.input(
                    "Cannot read model %s: %s (must be a folder in Hugging Face layout, or a Hugging Face Hub id such"
                            + " as org/name)",
                    folder, storage.exists(folder) ? "it has no " + CONFIG : "there is no such folder");
        }
        if (DeferredWeights.areHeldBack(folder)) {
            return withoutWeights(fullSpec(name, declaredShape(), text(CONFIG), prompts));
        }
        return RecentModel.of(this, declaredShape(), name, prompts, () -> withWeights(name, prompts));
    }

    private Model withWeights(String name, PromptRecipe prompts) {
        String config = config();
        TextShape shape = shape(config);
        StoredTensors tensors = tensors(shape);
        List<Parameter> parameters = isBaseEncoder(shape)
                ? ClassifierHead.pretrained(shape, tensors)
                : shape.layout().parameters();
        StoredWeights stored = stored(WeightFiles.MODEL, tensors.renamed(parameters), CONFIG);
        return QuantizedModels.asStored(
                fullSpec(name, shape, config, prompts),
                stored,
                new UnreadWeights(storage, folder).ofTensors(tensors.unused(parameters)));
    }

    private ModelSpec fullSpec(String name, TextShape shape, String config, PromptRecipe prompts) {
        Map<String, String> files = new TreeMap<>(files());
        // Whatever is written from this model has floating-point weights.
        files.put(CONFIG, QuantizationConfig.removed(config));
        ModelSpec spec = new ModelSpec(name, shape, files, prompts, new AdapterRecipe.None());
        TokenizerCache.prompts(spec);
        return spec;
    }

    /**
     * Returns whether a full model can be planned without its weight files. Only the names of its tensors tell a base
     * encoder's pooler and a 4-bit checkpoint's packed layers, and only an index lists them.
     */
    boolean isDescribedWithoutWeights() {
        String config = text(CONFIG);
        return !isBaseEncoder(declaredShape())
                && (has(WeightFiles.MODEL + WeightFiles.INDEX)
                        || QuantizationConfig.removed(config).equals(config));
    }

    private TextShape declaredShape() {
        return ModelConfig.read(text(CONFIG), new Path(folder, CONFIG).toString());
    }

    private Model withoutWeights(ModelSpec spec) {
        return QuantizedModels.withoutWeights(spec, storage, new Path(folder, WeightFiles.MODEL));
    }

    private StoredTensors tensors(TextShape shape) {
        try (WeightFiles files = WeightFiles.open(storage, new Path(folder, WeightFiles.MODEL))) {
            return StoredTensors.of(PackedTensor.names(files), shape);
        }
    }

    /**
     * Opens a language model with the given value head, which is read from the folder's critic file or else starts at
     * 0.
     */
    Model writer(String name, PromptRecipe prompts, ValueHead head) {
        Model model = model(name, prompts);
        model.spec().requireDecoder();
        Model opened = model.withValues(head);
        if (head.values() == 0 || !storage.exists(StoredRun.critic(storage, folder))) {
            return opened;
        }
        StoredWeights critic =
                StoredWeights.critic(new SerializableStorage(storage.configuration()), folder, opened.spec());
        check(new Path(critic.file()), critic.parameters(), CONFIG);
        return opened.withCritic(critic);
    }

    /**
     * Opens the model as a reward model. A classifier with {@code values} outputs is used unchanged. Any other model's
     * head is replaced by one that starts at 0.
     */
    Model judge(String name, PromptRecipe prompts, int values) {
        Model opened = model(name, prompts);
        Modality modality = opened.spec().modality();
        ClassifierConfig config = ClassifierConfig.of(opened.spec().files());
        if (modality.isClassifier()
                && modality.values() == values
                && !opened.spec().isBaseEncoder()) {
            return opened;
        }
        if (opened.spec().adapter() instanceof Lora) {
            throw RunException.input(
                    "Invalid models.%s.path: %s (must be a full model to train a reward model from; merge"
                            + " the adapter with waggle export)",
                    name, folder);
        }
        TextShape judge = modality.asClassifier(values);
        TextShape shape = opened.spec().text();
        Map<String, String> files = (shape.isEncoder() ? config.withEncoderHead(values) : config.withHead(values))
                .into(opened.spec().files());
        ModelSpec spec = new ModelSpec(name, judge, files, prompts, new AdapterRecipe.None());
        if (DeferredWeights.areHeldBack(folder)) {
            return withoutWeights(spec);
        }
        StoredTensors tensors = tensors(shape);
        // Weights that no file holds start at 0.
        StoredWeights stored =
                stored(WeightFiles.MODEL, tensors.renamed(ClassifierHead.pretrained(judge, tensors)), CONFIG);
        return QuantizedModels.asStored(spec, stored, opened.hints());
    }

    /** Returns the weights of a file in the folder, after checking that it has these parameters. */
    public StoredWeights stored(String name, List<Parameter> parameters, String config) {
        Path file = new Path(folder, name);
        check(file, parameters, config);
        return new StoredWeights(new SerializableStorage(storage.configuration()), file.toString(), parameters);
    }

    /** Returns the files to save beside the trained weights. An adapter has its own configuration file. */
    public static Map<String, byte[]> small(ModelSpec spec) {
        Map<String, String> files = new TreeMap<>(spec.files());
        if (spec.adapter() instanceof Lora) {
            files.keySet()
                    .removeIf(file ->
                            !OF_AN_ADAPTER.contains(file) && !spec.modality().savesWithAdapter(file));
            SavedSettings.quantizationFile(spec).ifPresent(text -> files.put(SavedSettings.QUANTIZATION_FILE, text));
        }
        return encoded(files, spec);
    }

    /** Returns the files to save beside the full weights, into which any adapter is merged. */
    public static Map<String, byte[]> whole(ModelSpec spec) {
        Map<String, String> files = new TreeMap<>(spec.files());
        OF_AN_ADAPTER.forEach(files::remove);
        return encoded(files, spec);
    }

    private static Map<String, byte[]> encoded(Map<String, String> files, ModelSpec spec) {
        files.remove(ImageProcessor.SKIPPED_TENSOR);
        files.computeIfPresent(CONFIG, (name, json) -> ModelConfig.withDtype(json, "float32"));
        SavedSettings.promptsFile(spec).ifPresent(yaml -> files.put(SavedSettings.PROMPTS_FILE, yaml));
        Map<String, byte[]> encoded = new TreeMap<>();
        files.forEach((name, text) -> encoded.put(name, text.getBytes(charset(name))));
        return encoded;
    }

    private static Charset charset(String name) {
        return name.equals(SENTENCEPIECE) ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8;
    }

    /**
     * Returns the folder's configuration, tokenizer and chat template files by name, without {@link ExportEdits}.
     *
     * @throws RunException if a required file is missing
     */
    public Map<String, String> files() {
        Map<String, String> files = new TreeMap<>();
        for (String name : CARRIED) {
            if (storage.exists(new Path(folder, name))) {
                files.put(name, text(name));
            }
        }
        furtherTemplates().forEach(name -> files.put(name, text(name)));
        Map<String, String> own = ExportEdits.undone(files, this);
        return readsIds ? TokenizerFiles.completedForIds(own, folder) : TokenizerFiles.completed(own, folder);
    }

    /** Returns the files to load the tokenizer from. An adapter without a tokenizer uses that of its base. */
    public Map<String, String> tokenizer() {
        boolean hasOne = storage.exists(new Path(folder, Tokenizer.RULES_FILE));
        return hasOne || !storage.exists(new Path(folder, AdapterConfig.FILE))
                ? files()
                : new AdapterFolder(storage, folder, baseRevision).files();
    }

    List<String> furtherTemplates() {
        return storage.listSome(new Path(folder, ChatTemplate.ADDITIONAL_FOLDER), MAX_TEMPLATES).stream()
                .map(file -> ChatTemplate.ADDITIONAL_FOLDER + file.getPath().getName())
                .filter(name -> name.endsWith(ChatTemplate.SUFFIX))
                .toList();
    }

    private void check(Path file, List<Parameter> parameters, String config) {
        try (WeightFiles files = WeightFiles.open(storage, file)) {
            for (Parameter expected : parameters) {
                long[] found = PackedTensor.spec(files, expected.name()).shape();
                if (expected.isTransposed() && PackedTensor.isPacked(files, expected.name())) {
                    found = new long[] {found[1], found[0]};
                }
                if (!Arrays.equals(
                        found,
                        expected.shape().stream().mapToLong(Integer::longValue).toArray())) {
                    throw RunException.input(
                            "Cannot read model %s: %s has shape %s (must be %s according to its %s)",
                            folder, expected.name(), Arrays.toString(found), expected.shape(), config);
                }
            }
        }
    }

    /** Returns the configuration. As in transformers, a stored LM head that differs from the embeddings is untied. */
    private String config() {
        String config = text(CONFIG);
        TextShape declared = ModelConfig.read(config, new Path(folder, CONFIG).toString());
        if (!declared.hasLmHead() || !declared.tiedEmbeddings()) {
            return config;
        }
        try (WeightFiles files = WeightFiles.open(storage, new Path(folder, WeightFiles.MODEL))) {
            StoredTensors tensors = StoredTensors.of(PackedTensor.names(files), declared);
            return tensors.duplicateOfHead()
                    .filter(embeddings -> !files.areEqual(tensors.head(), embeddings))
                    .map(embeddings -> ModelConfig.untied(config))
                    .orElse(config);
        }
    }

    /** Returns the text of one of the folder's files. */
    public String text(String name) {
        Path file = new Path(folder, name);
        long bytes = storage.length(file);
        if (bytes > LARGEST_TEXT_BYTES) {
            throw RunException.input(
                    "Cannot read %s: it has %d bytes (must be at most %d)", file, bytes, LARGEST_TEXT_BYTES);
        }
        return name.equals(SENTENCEPIECE)
                ? new String(storage.read(file), charset(name))
                : TextFiles.read(storage, file);
    }
}
