package org.waggle.common.recipe.resolve;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Task;

/**
 * Resolves {@code auto} keys from the rest of the recipe, the cluster, the model or the data.
 *
 * @param recipe the partly resolved YAML tree
 * @param schema the known components
 * @param records parses resolved subtrees
 * @param context information about the cluster, models and data
 */
record AutoValues(YamlNode recipe, RecipeSchema schema, RecordReader records, ResolutionContext context) {
    private static final int CORES_PER_LANE = 8;
    private static final long PARAMETERS_PER_SHARD = 16_000_000;
    private static final int CUT_TOKENS = 1024;
    private static final String OF_ALL_REWARDS = "all-rewards";

    /** Returns the key's resolved value, or empty if the user must set it. */
    Optional<YamlNode> of(Undecided key) {
        TrainingChoices training = new TrainingChoices(this, key);
        return switch (key.choice()) {
            case MODEL -> only(names("models")).map(name -> text(name, key));
            case REWARD -> only(channels(key)).map(name -> text(name, key));
            case WEIGHTS -> Optional.of(weights(key));
            case TRAINED_WEIGHTS -> trainedWeights().or(() -> Optional.of(weights(key)));
            case FORMAT -> path(key).map(path -> plain(dataContext().format(path), key));
            case COLUMNS -> columns(key).map(new LabelChoices(this, key)::completed);
            case LABEL_TYPE -> Optional.of(text(new LabelChoices(this, key).type(), key));
            case LABEL_MAPS -> Optional.of(texts(new LabelChoices(this, key).maps(), key));
            case HELD_OUT -> Optional.of(heldOut(key));
            case ROW_LIMIT -> Optional.of(plain(isCutToLength(key.record()) ? CUT_TOKENS : 0, key));
            case PROMPTS -> path(key).map(path -> new InheritedFormat(this).prompts(path, key));
            case LORA_TARGETS -> loraTargets(key, training.argument().orElse("all-linear"));
            case LANES -> Optional.of(plain(cluster().executors() * lanesPerExecutor(), key));
            case THREADS -> Optional.of(plain(Math.max(1, cluster().cores() / lanesPerExecutor()), key));
            // The memory plan decides later, and then lowers the lanes to match.
            case GPUS_PER_LANE -> Optional.of(plain(1, key));
            case LANES_PER_TASK -> Optional.of(plain(lanesPerTask(), key));
            case SHARDS -> Optional.of(plain(shards(), key));
            case GRADIENT_TRANSPORT -> Optional.of(plain(roundsGradients() ? "bfloat16" : "float32", key));
            case SLOTS -> Optional.of(plain(cluster().hasGpus() ? 256 : 64, key));
            case MICRO_BATCH -> Optional.of(plain(cluster().hasGpus() ? 8192 : 1024, key));
            case VERDICT -> Optional.of(verdict(training, key));
            case MIN_REWARD -> Optional.of(plain(ImitationChoices.NO_BOUND, key));
            case THRESHOLD -> Optional.of(plain(new ImitationChoices(training).threshold(), key));
            case VERIFIERS -> Optional.of(texts(new ImitationChoices(training).verifiers(), key));
            case GRADERS -> Optional.of(texts(new ImitationChoices(training).graders(), key));
            case RELATIVE_THRESHOLD -> Optional.of(plain(new ImitationChoices(training).isRelative(), key));
            case KL_COEFFICIENT -> Optional.of(plain(training.klCoefficient(), key));
            case VALUE_LEARNING_RATE -> Optional.of(plain(training.valueLearningRate(), key));
            case REFERENCE -> Optional.of(plain(training.reference(), key));
            case CORRECTION -> Optional.of(training.needsCorrection() ? truncated(key) : plain("none", key));
            case LEARNING_RATE -> Optional.of(plain(training.learningRate(), key));
            case STEPS -> Optional.of(plain(training.steps(), key));
            case EVALUATORS -> Optional.of(evaluators(key));
            case BEST -> Optional.of(text(best(), key));
        };
    }

    private static YamlNode verdict(TrainingChoices training, Undecided key) {
        return training.verdict().orElse(plain(training.argument().orElse("yes-no"), key));
    }

    private static YamlNode truncated(Undecided key) {
        YamlNode.Mapping correction = ShortForms.map("type", plain("truncated", key));
        correction.values().put("threshold", plain(2, key));
        return correction;
    }

    private static Optional<String> only(List<String> known) {
        return known.size() == 1 ? Optional.of(known.get(0)) : Optional.empty();
    }

    List<String> names(String key) {
        return node(key).map(YamlPath::children).orElse(List.of());
    }

    /** Returns the reward channels of the key's phase if it has its own, else the recipe's. */
    private List<String> channels(Undecided key) {
        String phase = phase(key);
        List<String> own = phase.isEmpty() ? List.of() : names(phase + ".rewards");
        return own.isEmpty() ? names("rewards") : own;
    }

    /** Returns the {@code path} of the component that contains the key. */
    private static Optional<String> path(Undecided key) {
        return key.record().values().get("path") instanceof YamlNode.Scalar path && !path.missing()
                ? Optional.of(path.text())
                : Optional.empty();
    }

    private Optional<YamlNode> loraTargets(Undecided key, String selection) {
        return at(key.path().replaceFirst("adapter\\.targets$", "path"))
                .map(context::checkpoint)
                .map(model -> model.loraTargets().apply(selection))
                .map(names -> texts(names, key));
    }

    private static YamlNode texts(List<String> names, Undecided key) {
        return new YamlNode.Items(
                new ArrayList<>(
                        names.stream().<YamlNode>map(name -> text(name, key)).toList()),
                location(key));
    }

    private YamlNode weights(Undecided key) {
        if (channels(key).isEmpty()) {
            throw RunException.input("Missing value: %s", Term.MISSING_REWARD.of());
        }
        Map<String, YamlNode> weights = new LinkedHashMap<>();
        channels(key).forEach(name -> weights.put(name, plain(1, key)));
        return new YamlNode.Mapping(weights, location(key));
    }

    /** Returns the weights of the last phase that has any, which may be those of a composer within its own. */
    private Optional<YamlNode> trainedWeights() {
        return IntStream.range(0, YamlPath.items(recipe, "phases").size())
                .mapToObj("phases[%d]"::formatted)
                .filter(phase -> names(phase + ".rewards").isEmpty())
                .flatMap(phase ->
                        Stream.iterate(phase + ".composer", path -> node(path).isPresent(), path -> path + ".composer"))
                .flatMap(composer -> node(composer + ".weights").stream())
                .reduce((earlier, later) -> later)
                .map(YamlNode::copy);
    }

    /** Infers the column mapping of files, a table or a rollout query; empty if no source is set. */
    private Optional<YamlNode> columns(Undecided key) {
        Optional<Map<String, String>> found =
                path(key).map(path -> columnsContext(key).columns(path, siblingValue("format", key)));
        if (found.isEmpty() && key.record().values().containsKey("sql")) {
            found = Optional.of(columnsOfRows(siblingValue("sql", key), key));
        }
        return found.map(roles -> {
            Map<String, YamlNode> columns = new LinkedHashMap<>();
            Map<String, String> added = new LabelChoices(this, key).addedRoles();
            // What the user has named, now or for the model's earlier training, is not questioned as detected roles
            // are.
            String named = Term.DEFAULT_OF.of(key.key());
            roles.forEach((role, column) -> {
                boolean isChosen = roles instanceof AutoMap<String> auto && auto.isChosen(role);
                columns.put(role, new YamlNode.Scalar(column, true, isChosen ? named : location(key)));
            });
            added.forEach((role, column) -> columns.put(role, text(column, key)));
            return new YamlNode.Mapping(columns, added.isEmpty() ? location(key) : named);
        });
    }

    private ResolutionContext columnsContext(Undecided key) {
        LabelChoices labels = new LabelChoices(this, key);
        return dataContext().keepingColumns(labels.trainedColumns(), labels.named());
    }

    ResolutionContext dataContext() {
        return context.forModels(names("models").stream()
                .flatMap(name -> at("models." + name + ".path").stream())
                .toList());
    }

    private YamlNode heldOut(Undecided key) {
        Optional<String> folder = path(key).filter(path -> context.hasHeldOutSplit(path, siblingValue("format", key)));
        if (folder.isEmpty()) {
            boolean isTiny = path(key).stream()
                    .flatMapToLong(path -> context.rows(path, siblingValue("format", key)).stream())
                    .anyMatch(rows -> rows * Split.HELD_OUT_SHARE < 1);
            return plain(isTiny ? "0" : "marked", key);
        }
        YamlNode.Mapping files = ShortForms.map("type", plain("files", key));
        files.values().put("path", text(folder.get(), key));
        return files;
    }

    private static boolean isCutToLength(YamlNode task) {
        return Stream.of("truncate", "preprocessing.packing", "preprocessing.held-out-packing")
                .anyMatch(path -> !YamlPath.text(task, path).matches("(none)?"));
    }

    private Map<String, String> columnsOfRows(String sql, Undecided key) {
        if (!key.record().values().containsKey("name")) {
            return context.columnsOfSamples(sql);
        }
        boolean isNamed = siblingValue("name", key).isBlank() != sql.isBlank();
        // Setting both or neither of name and sql is rejected later, when the record is read.
        return isNamed ? columnsContext(key).columnsOfTable(siblingValue("name", key), sql) : Map.of();
    }

    private static String siblingValue(String other, Undecided key) {
        return key.record().values().get(other) instanceof YamlNode.Scalar scalar ? scalar.text() : "";
    }

    private Cluster cluster() {
        return context.cluster();
    }

    private int lanesPerExecutor() {
        return cluster().hasGpus() ? cluster().gpus() : Math.max(1, cluster().cores() / CORES_PER_LANE);
    }

    /** Returns how many lanes one task can run at once. The plain placement gives every task the session's default. */
    int lanesPerTask() {
        return at("engine.placement").filter("plain"::equals).isPresent()
                        || !cluster().hasGpus()
                ? 1
                : context.gpusPerTask();
    }

    /** Returns whether gradients travel between GPU executors, in a run that does not ask for full precision. */
    boolean roundsGradients() {
        return cluster().hasGpus()
                && cluster().executors() > 1
                && at("engine.precision").filter("float32"::equals).isEmpty();
    }

    private long shards() {
        long largest = names("models").stream()
                .map(name -> "models." + name)
                // An adapter has about 1% of the model's parameters.
                .mapToLong(model -> isAdapted(model) ? parameters(model) / 100 : parameters(model))
                .max()
                .orElse(0);
        // An executor with more shards than the others would receive more of every lane's gradient, and finish last.
        long executors = Math.max(1, cluster().executors());
        long perRound = executors * PARAMETERS_PER_SHARD;
        return executors * Math.max(1, (largest + perRound - 1) / perRound);
    }

    /** Returns a model's parameter count, or 0 if it has no path. */
    long parameters(String model) {
        return at(model + ".path")
                .map(path -> context.checkpoint(path).parameters())
                .orElse(0L);
    }

    /** Returns the path of the phase that contains a key, such as {@code phases[0]}. */
    static String phase(Undecided key) {
        return key.path().substring(0, key.path().indexOf(']') + 1);
    }

    /** Returns the path of the last phase. */
    String lastPhase() {
        return "phases[%d]"
                .formatted(Math.max(0, YamlPath.items(recipe, "phases").size() - 1));
    }

    /** Returns the recipe path of a phase's model, resolving a copy to its original. */
    String model(String phase) {
        String own = "models." + at(phase + ".model").orElse("");
        return at(own + ".model").map(original -> "models." + original).orElse(own);
    }

    boolean isAdapted(String model) {
        return at(model + ".adapter.type").filter(type -> !type.equals("none")).isPresent()
                || at(model + ".path")
                        .filter(path -> context.checkpoint(path).isAdapter())
                        .isPresent();
    }

    private YamlNode evaluators(Undecided key) {
        Map<String, YamlNode> evaluators = new LinkedHashMap<>();
        List<String> rewards = names("rewards");
        Optional<String> usual = schema.defaultType(Evaluator.class);
        if (usual.isPresent() && isAnyHeldOut()) {
            for (String reward : rewards) {
                YamlNode.Mapping evaluator = ShortForms.map("type", plain(usual.get(), key));
                evaluator.values().put("channel", text(reward, key));
                evaluators.put(rewards.size() == 1 ? "held-out" : "held-out-" + reward, evaluator);
            }
            if (rewards.size() > 1 && schema.names(Evaluator.class).contains(OF_ALL_REWARDS)) {
                // Its name sorts first, so a run is judged by the sum that it optimizes and not by one reward.
                YamlNode.Mapping sum = ShortForms.map("type", plain(OF_ALL_REWARDS, key));
                sum.values().put("samples", plain("1", key));
                sum.values().put("sampling", ShortForms.map("temperature", plain("0", key)));
                evaluators.put("held-out", sum);
            }
        }
        return new YamlNode.Mapping(evaluators, location(key));
    }

    private boolean isAnyHeldOut() {
        return node("task")
                .filter(task -> ((Task) records.read(Task.class, task, "task")).size(Split.HELD_OUT) > 0)
                .isPresent();
    }

    private String best() {
        List<String> evaluators = names("evaluators").stream().sorted().toList();
        // In SFT, a few held-out rows measure the loss more finely than the accuracy of its default reward.
        if (evaluators.isEmpty()
                || node("rewards.label").map(YamlNode::origin).equals(Optional.of(YamlNode.Origin.DEFAULT))) {
            return "";
        }
        String path = "evaluators." + evaluators.get(0);
        Evaluator first = (Evaluator) records.read(Evaluator.class, node(path).orElseThrow(), path);
        return evaluators.get(0) + "/" + first.metrics().first();
    }

    /** Returns whether the value at a path was resolved from {@code auto}. */
    boolean wasDecided(String path) {
        return node(path)
                .filter(value -> value.origin() == YamlNode.Origin.AUTO)
                .isPresent();
    }

    Optional<YamlNode> node(String path) {
        return YamlPath.at(recipe, path);
    }

    Optional<String> at(String path) {
        return node(path)
                .flatMap(node -> node instanceof YamlNode.Scalar value && !value.missing()
                        ? Optional.of(value.text())
                        : Optional.empty());
    }

    private static YamlNode.Scalar plain(Object value, Undecided key) {
        return new YamlNode.Scalar(value.toString(), false, location(key));
    }

    private static YamlNode.Scalar text(String text, Undecided key) {
        return new YamlNode.Scalar(text, true, location(key));
    }

    private static String location(Undecided key) {
        return Term.AUTO_OF.of(key.path());
    }
}
