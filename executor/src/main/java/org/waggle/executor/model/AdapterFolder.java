package org.waggle.executor.model;

import static org.waggle.executor.model.peft.AdapterTensors.A;
import static org.waggle.executor.model.peft.AdapterTensors.B;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RecordedModels;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.SavedInputs;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.ShortList;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.peft.AdapterModules;
import org.waggle.executor.model.peft.AdapterTensors;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A LoRA adapter as PEFT saves it: {@code adapter_config.json}, {@code adapter_model.safetensors}, and the tokenizer
 * that it was trained with.
 *
 * @param baseRevision commit of the base model on the Hub; empty for the revision in the adapter's configuration
 */
record AdapterFolder(Storage storage, Path folder, String baseRevision) {
    /** Suffix of a VeLoRA buffer that only its backward pass uses. */
    private static final String FOR_GRADIENTS = ".lora_velora_embed";

    private static final String PICKLED = "adapter_model.bin";

    /**
     * Reads the adapter and its base model, without loading weights.
     *
     * @throws RunException if it isn't a plain LoRA, or a file or its base is missing or damaged
     */
    Model model(String name, PromptRecipe prompts) {
        AdapterConfig adapter = config();
        ModelSource place = base(adapter);
        if (DeferredWeights.areHeldBack(place.path())) {
            try {
                return model(name, prompts, adapter, place);
            } catch (RunException e) {
                // Only the base's weights tell whether tensors such as saved embeddings are valid.
                DeferredWeights.downloadNow(place.path());
            }
        }
        return model(name, prompts, adapter, place);
    }

    private Model model(String name, PromptRecipe prompts, AdapterConfig adapter, ModelSource place) {
        int labels = labels();
        PromptRecipe plain = OwnTokenizer.withoutTemplate(prompts);
        Model base = (labels == 0
                        ? place.folder().model(name, plain)
                        : withSavedPooler(place.folder().judge(name, plain, labels)))
                .with(prompts);
        ModelShape shape = base.spec().shape();
        requireWeights();
        LoraTargets targets = LoraTargets.of(shape);
        AdapterTensors stored = adapter.tensors(tensors());
        Set<String> tensors = stored.unstacked(
                MultimodalNames.ofAdapter(tensors(), shape),
                targets.modules().stream()
                        .flatMap(module -> Stream.of(A, B).map(matrix -> AdapterLayout.PREFIX + module + matrix)));
        Lora lora = adapter.lora(shape, adapted(tensors));
        OwnTokenizer tokenizer = new OwnTokenizer(folder, own(), base.spec().files()).within(shape);
        ModelSpec spec = base.spec()
                .with(
                        lora,
                        AdapterConfig.beside(
                                withSkippedTensor(
                                        verifiedFingerprint(base).into(withOwnRules(tokenizer.files())), base),
                                lora,
                                place.path(),
                                place.hub(),
                                base.spec().modality()));
        requireTargetsAlone(tensors, repeated(base, lora), spec.trained(), adapter.modules());
        TokenizerCache.prompts(spec);
        Model model = new Model(
                spec,
                stored.weights(spec.trained(), this::open),
                base.weights(),
                Stream.concat(base.hints().stream(), hints(adapter, stored, spec))
                        .toList());
        return QuantizedModels.of(
                labels == 0 ? model : model.with(classifier(spec)), new SavedSettings(storage, folder).quantization());
    }

    /**
     * Returns a hint if the folder also has full weights. PEFT ignores them too, but transformers uses them as the
     * base.
     */
    private Optional<Warning> unusedWeightsHint(AdapterConfig adapter) {
        return WeightFiles.exist(storage, new Path(folder, WeightFiles.MODEL))
                ? Optional.of(WarningKind.UNREAD_WEIGHTS.of(
                        "%s holds both an adapter and full weights; the adapter is applied to %s, and those weights are not used (to use them, move the adapter's files to another folder)"
                                .formatted(Storage.shown(folder), adapter.base())))
                : Optional.empty();
    }

    private BaseFingerprint verifiedFingerprint(Model base) {
        BaseFingerprint recorded = BaseFingerprint.read(storage, folder);
        recorded.require(base.spec(), base.base(), Storage.shown(folder));
        return recorded;
    }

    private Map<String, String> withSkippedTensor(Map<String, String> files, Model base) {
        Map<String, String> all = new TreeMap<>(files);
        try (WeightFiles adapter = WeightFiles.open(storage, weights())) {
            AdaptedTower.tensor(adapter, base).ifPresent(tensor -> all.put(ImageProcessor.SKIPPED_TENSOR, tensor));
        }
        return all;
    }

    /** An adapter that has generation settings, as an export does, decodes with its own penalty and not its base's. */
    private Map<String, String> withOwnRules(Map<String, String> files) {
        String name = ModelFolder.GENERATION;
        return storage.exists(new Path(folder, name))
                ? GenerationSettings.withRulesOf(Map.of(name, new ModelFolder(storage, folder).text(name)), files)
                : files;
    }

    private Model withSavedPooler(Model base) {
        Set<String> tensors = tensors();
        return ClassifierHead.withPooler(base, name -> tensors.contains(AdapterLayout.PREFIX + name));
    }

    private Stream<Warning> hints(AdapterConfig adapter, AdapterTensors stored, ModelSpec spec) {
        return Stream.of(
                        unusedWeightsHint(adapter),
                        Optional.ofNullable(spec.files().get(ImageProcessor.SKIPPED_TENSOR))
                                .map(tensor -> WarningKind.UNUSED_TENSORS.of(
                                        "the adapter has tensors outside the text model, such as %s; a model that is trained from it lacks them (to keep them, merge it with PEFT)"
                                                .formatted(tensor))),
                        stored.hint(spec.trained()))
                .flatMap(Optional::stream);
    }

    /** Returns the adapter's tensors that repeat the base model's, or its own tied embeddings. */
    private Set<String> repeated(Model base, Lora lora) {
        try (WeightFiles files = WeightFiles.open(storage, weights())) {
            Set<String> names = new TreeSet<>(BaseCopies.in(files, base));
            new SavedModules(base.spec().shape(), lora)
                    .sharedCopy()
                    .ifPresent(embeddings -> names.add(AdapterLayout.PREFIX + ParameterLayout.HEAD));
            return names;
        }
    }

    /** Returns the number of outputs of the adapter's classification head; 0 for a language model's adapter. */
    private int labels() {
        try (WeightFiles files = WeightFiles.open(storage, weights())) {
            return Stream.of("score", "classifier", "classifier.out_proj")
                    .map(head -> AdapterLayout.PREFIX + head + ".weight")
                    .filter(tensors()::contains)
                    .map(head -> files.spec(head).shape())
                    .filter(shape -> shape.length == 2)
                    .mapToInt(shape -> (int) shape[0])
                    .findFirst()
                    .orElse(0);
        }
    }

    /**
     * Returns the classifier configuration that Waggle saved with the adapter. PEFT saves none; the base model's
     * configuration is then used, and a decoder's padding token is inferred.
     */
    private ClassifierConfig classifier(ModelSpec spec) {
        if (storage.exists(new Path(folder, ModelFolder.CONFIG))) {
            return ClassifierConfig.of(
                    Map.of(ModelFolder.CONFIG, new ModelFolder(storage, folder).text(ModelFolder.CONFIG)));
        }
        ClassifierConfig config = ClassifierConfig.of(spec.files()).imported();
        return spec.isEncoder() ? config : config.withPadding(RewardModels.padding(spec));
    }

    /** Returns the base model's config and tokenizer files, overridden by the adapter's own tokenizer. */
    Map<String, String> files() {
        Path base = base(config()).path();
        return new OwnTokenizer(folder, own(), new ModelFolder(storage, base).files()).files();
    }

    private AdapterConfig config() {
        String path = new Path(folder, AdapterConfig.FILE).toString();
        AdapterConfig config = AdapterConfig.read(new ModelFolder(storage, folder).text(AdapterConfig.FILE), path);
        Optional<String> resized = BaseFingerprint.resizedBase(storage, folder);
        return resized.map(config::withBase).orElse(config);
    }

    /** Returns the Hub id of the adapter's base model; empty if the base model's name refers to a local folder. */
    Optional<HubId> hubBase() {
        return hubBase(config());
    }

    private Optional<HubId> hubBase(AdapterConfig adapter) {
        String revision = baseRevision.isEmpty() ? adapter.revision() : baseRevision;
        return HubId.parse(new HubId(adapter.base(), revision).toString())
                .filter(id -> !storage.exists(localBase(adapter)) || isHidden(adapter, revision));
    }

    /**
     * Whether a base with a Hub revision shares its name with a folder that holds no model, such as an output folder.
     */
    private boolean isHidden(AdapterConfig adapter, String revision) {
        return !revision.isEmpty() && !storage.exists(new Path(localBase(adapter), ModelFolder.CONFIG));
    }

    Path localBase() {
        return localBase(config());
    }

    /**
     * Returns the folder of a local base model. A relative path is resolved as in a checkpoint's run, then against the
     * working directory, then against the adapter's parent folder.
     */
    private Path localBase(AdapterConfig adapter) {
        Path named = storage.qualified(adapter.base());
        return SavedInputs.near(storage, folder, adapter.base())
                .or(() -> new ModelFolder(storage, folder).run().flatMap(run -> baseOfCheckpoint(run, adapter.base())))
                .orElseGet(() -> storage.exists(named) ? named : new Path(folder.getParent(), adapter.base()));
    }

    /** A checkpoint may have been written in another working folder: the one that its run recorded, or the JVM's. */
    private Optional<Path> baseOfCheckpoint(RunFolder run, String base) {
        return new RecordedModels(storage, run)
                .resolve(folder.getName(), base)
                // The run may have started from an adapter that is named after its base.
                .filter(model -> !storage.exists(new Path(model, AdapterConfig.FILE)))
                .or(() -> UserEnvironment.current().hasLeftJvmFolder()
                        ? ModelSource.existing(storage, new File(base).getAbsolutePath())
                        : Optional.empty());
    }

    private ModelSource resolvedBase(HubId id) {
        try {
            return ModelSource.resolve(storage, id.toString());
        } catch (RunException e) {
            throw new RunException(
                    e.kind(),
                    "%s, base_model_name_or_path in %s".formatted(e.getMessage(), new Path(folder, AdapterConfig.FILE)),
                    e);
        }
    }

    private ModelSource base(AdapterConfig adapter) {
        ModelSource base = hubBase(adapter)
                .map(this::resolvedBase)
                .orElseGet(() -> new ModelSource(storage, localBase(adapter), Optional.empty(), ""));
        Path place = base.path();
        if (!storage.exists(place)) {
            throw notABase(adapter, "an existing folder, relative to the working directory or next to the adapter");
        }
        if (storage.exists(new Path(place, AdapterConfig.FILE))) {
            throw notABase(adapter, "a full model, not another adapter");
        }
        return base;
    }

    private RunException notABase(AdapterConfig adapter, String expected) {
        return RunException.input(
                "Cannot read %s: base_model_name_or_path is %s (must be %s)",
                new Path(folder, AdapterConfig.FILE), adapter.base(), expected);
    }

    private StoredWeights open(List<Parameter> tensors) {
        return new ModelFolder(storage, folder).stored(WeightFiles.ADAPTER, tensors, AdapterConfig.FILE);
    }

    private Path weights() {
        return new Path(folder, WeightFiles.ADAPTER);
    }

    private Set<String> tensors() {
        if (!WeightFiles.exist(storage, weights())) {
            return Set.of();
        }
        try (WeightFiles files = WeightFiles.open(storage, weights())) {
            return files.names();
        }
    }

    /** Returns the full names of the base model's modules that have a LoRA A matrix among the tensors. */
    private static Set<String> adapted(Set<String> tensors) {
        return tensors.stream()
                .filter(tensor -> tensor.startsWith(AdapterLayout.PREFIX))
                .map(tensor -> tensor.substring(AdapterLayout.PREFIX.length()))
                .filter(tensor -> tensor.endsWith(A))
                .map(tensor -> tensor.substring(0, tensor.length() - A.length()))
                .collect(Collectors.toSet());
    }

    private void requireWeights() {
        if (!WeightFiles.exist(storage, weights()) && storage.exists(new Path(folder, PICKLED))) {
            throw RunException.input(
                    "Cannot read %s: it has %s instead of %s (load it with PEFT and save it again with save_pretrained)",
                    folder, PICKLED, WeightFiles.ADAPTER);
        }
    }

    /**
     * Rejects missing and extra tensors. Extra ones would be silently ignored: biases, a head, or the full embeddings
     * that PEFT saves after tokens are added.
     */
    private void requireTargetsAlone(
            Set<String> tensors, Set<String> repeated, List<Parameter> parameters, AdapterModules modules) {
        Set<String> further = new TreeSet<>(tensors);
        Set<String> missing = new TreeSet<>();
        for (Parameter parameter : parameters) {
            String name = parameter.name();
            boolean isFactor = name.endsWith(A) || name.endsWith(B);
            if (!further.remove(name) && !(isFactor && modules.omits(AdapterTensors.module(name)))) {
                missing.add(name);
            }
        }
        further.removeIf(tensor -> tensor.endsWith(FOR_GRADIENTS) || repeated.contains(tensor));
        refuse("it has", further);
        if (!tensors.isEmpty()) {
            refuse("it lacks", missing);
        }
    }

    private void refuse(String what, Set<String> tensors) {
        if (!tensors.isEmpty()) {
            throw RunException.input(
                    "Cannot read %s: %s %s (must contain exactly the LoRA A and B matrices of its target"
                            + " modules, and its modules_to_save; %s)",
                    weights(), what, ShortList.of(tensors, 1), AdapterConfig.MERGE);
        }
    }

    /** Returns the tokenizer files in the adapter's folder, which may be incomplete. */
    private Map<String, String> own() {
        ModelFolder own = new ModelFolder(storage, folder);
        Map<String, String> files = new TreeMap<>();
        for (String name : List.of(Tokenizer.RULES_FILE, Tokenizer.CONFIG_FILE, ChatTemplate.FILE)) {
            if (storage.exists(new Path(folder, name))) {
                files.put(name, own.text(name));
            }
        }
        return OwnTokenizer.isComplete(files) ? own.files() : files;
    }
}
