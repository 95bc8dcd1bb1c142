package org.waggle.common.recipe.resolve;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Choice;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TableLength;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.resolve.ResolutionContext.Checkpoint;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.DivergenceObjective;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;

/**
 * Resolves an {@code auto} hyperparameter of a phase from the phase's model, its rewards and the earlier phases.
 *
 * @param recipe gives access to the partly resolved recipe
 * @param key the hyperparameter
 */
record TrainingChoices(AutoValues recipe, Undecided key) {
    private static final Map<Choice, Pattern> ARGUMENTS = Map.of(
            Choice.LEARNING_RATE, AutoLearningRate.FORM,
            Choice.LORA_TARGETS, Pattern.compile("^(all-linear|query-value|(?:any-of|matching) (?s:.+))$"),
            Choice.VERDICT, Pattern.compile("^auto ([a-z-]+)$"));

    /**
     * Returns the argument of an {@code auto} value, such as the rate in {@code auto 2e-5}; empty if none is given or
     * the choice takes none.
     */
    static Optional<String> argument(Choice choice, YamlNode.Scalar value) {
        return Stream.ofNullable(ARGUMENTS.get(choice))
                .flatMap(pattern -> pattern.matcher(value.text()).results())
                .map(match -> match.group(1))
                .findFirst();
    }

    Optional<String> argument() {
        return key.record().values().get(key.key()) instanceof YamlNode.Scalar value
                ? argument(key.choice(), value)
                : Optional.empty();
    }

    String learningRate() {
        Optional<Checkpoint> model = recipe.at(model() + ".path").map(recipe.context()::checkpoint);
        Optional<String> ofLength = model.filter(checkpoint -> checkpoint.isDecoder() && hasOpenLength())
                .map(any -> AutoLearningRate.OF_LONG_REINFORCEMENT);
        return scientific(
                new AutoLearningRate(argument().or(() -> ofLength), model, recipe.isAdapted(model())).value());
    }

    private boolean hasOpenLength() {
        return recipe.node(phase())
                .filter(phase -> YamlPath.text(phase, "steps").equals(String.valueOf(PhaseRecipe.BY_PASSES)))
                .filter(phase -> !ImpliedDefaults.isPositive(phase, "passes"))
                .isPresent();
    }

    /**
     * Returns the value head's learning rate: 0.2 / hidden size, or 0 if that size is unknown. AdamW moves every weight
     * by about the learning rate, so the head's output moves by about the rate times the hidden size.
     */
    String valueLearningRate() {
        int hidden = recipe.at(model() + ".path")
                .map(path -> recipe.context().checkpoint(path).hiddenSize())
                .or(() -> recipe.at(model() + ".hidden-size")
                        .filter(size -> size.matches("\\d{1,9}"))
                        .map(Integer::valueOf))
                .orElse(0);
        return hidden == 0 ? "0" : scientific(new BigDecimal(0.2 / hidden, new MathContext(1)));
    }

    static String scientific(BigDecimal number) {
        int exponent = number.precision() - number.scale() - 1;
        return number.scaleByPowerOfTen(-exponent).toPlainString() + "e" + exponent;
    }

    /**
     * Chooses the reference policy: {@code none} if unused, {@code base} for an untrained LoRA adapter, else
     * {@code initial}. The base model no longer equals the policy once an earlier phase, or an earlier run of a series,
     * has trained the adapter.
     */
    String reference() {
        if (read(Objective.class, phase() + ".objective")
                        .filter(Objective::usesReference)
                        .isEmpty()
                && !hasKlInReward()) {
            return "none";
        }
        boolean isNewAdapter = isType(model() + ".adapter", "lora")
                && !isType("scheduled", "series")
                && earlierPhases().map(recipe::model).noneMatch(model()::equals);
        return isNewAdapter ? "base" : "initial";
    }

    private boolean hasKlInReward() {
        return read(AdvantageEstimator.class, phase() + ".advantage")
                .filter(AdvantageEstimator::usesReference)
                .isPresent();
    }

    /**
     * Returns whether the phase needs importance sampling correction, because a server samples with other arithmetic
     * and perhaps older weights. With several updates per step, the objective's own importance ratios cover that.
     */
    boolean needsCorrection() {
        return isType("rollouts", "vllm")
                && recipe.at(phase() + ".completions").filter("drawn"::equals).isPresent()
                && Components.find(
                                read(Objective.class, phase() + ".objective").stream()
                                        .toList(),
                                DivergenceObjective.class)
                        .isEmpty()
                && Stream.of(phase() + ".epochs", phase() + ".mini-batches").allMatch(this::isOne);
    }

    private boolean isOne(String path) {
        return recipe.node(path)
                .filter(node -> recipe.records().read(int.class, node, path).equals(1))
                .isPresent();
    }

    /**
     * Leaves the steps open if the phase's rows decide them. They do not in an exchange, which decides how many
     * problems a node takes, nor in RL on a query or of a diffusion model. Endless rows are scored for one step.
     */
    int steps() {
        String task = isType(phase() + ".task", "recipe") ? "task" : phase() + ".task";
        boolean isScored = ImpliedDefaults.onlyScores(key.record());
        boolean isRl = isType(phase(), "rl") && !isScored;
        boolean followsTable = (isType(task, "dataset") || isType(task, "table") || (isType(task, "query") && !isRl))
                && isType("exchange", "none")
                && !(isRl && recipe.dataContext().generatesImages());
        boolean hasPasses = ImpliedDefaults.isPositive(key.record(), "passes");
        return followsTable || hasPasses ? PhaseRecipe.BY_PASSES : isScored ? 1 : TableLength.USUAL_STEPS;
    }

    String klCoefficient() {
        boolean isLearned =
                rewards().values().stream().anyMatch(reward -> reward.kind().isLearned());
        boolean isExempt = isType(phase() + ".selector", "none") || isType(phase() + ".reference", "none");
        return isLearned && !isExempt && !hasKlInReward() ? "0.05" : "0";
    }

    /**
     * Returns the first LLM judge verdict format found in this phase, then in earlier phases from the latest, then at
     * the recipe's top level.
     */
    Optional<YamlNode> verdict() {
        String reward = key.path().substring(phase().length()).replaceFirst("^\\.", "");
        return Stream.concat(
                        Stream.concat(Stream.of(phase()), earlierPhases()).map(phase -> phase + "."), Stream.of(""))
                .flatMap(owner -> Stream.of(owner + reward, owner + "task.judge.verdict"))
                .flatMap(path -> recipe.node(path).stream())
                .filter(YamlNode.Mapping.class::isInstance)
                .map(YamlNode::copy)
                .findFirst();
    }

    /** Returns the rewards that the phase optimizes, by channel. */
    SortedMap<String, Reward> rewards() {
        SortedMap<String, Reward> used = new TreeMap<>();
        for (String channel : recipe.names(rewardsPath())) {
            if (composer().stream().allMatch(composer -> composer.uses(channel))) {
                read(Reward.class, rewardsPath() + "." + channel).ifPresent(reward -> used.put(channel, reward));
            }
        }
        return used;
    }

    String rewardsPath() {
        return recipe.names(phase() + ".rewards").isEmpty() ? "rewards" : phase() + ".rewards";
    }

    Optional<Composer> composer() {
        return read(Composer.class, phase() + ".composer");
    }

    /** Returns the recipe paths of the earlier phases, latest first. */
    private Stream<String> earlierPhases() {
        int index = phase().matches("phases\\[\\d+]") ? Integer.parseInt(phase().replaceAll("\\D", "")) : 0;
        return Stream.iterate(index - 1, i -> i >= 0, i -> i - 1).map(i -> "phases[" + i + "]");
    }

    boolean isType(String component, String type) {
        return recipe.at(component + ".type").filter(type::equals).isPresent();
    }

    private <T> Optional<T> read(Class<T> type, String path) {
        return recipe.node(path).map(node -> type.cast(recipe.records().read(type, node, path)));
    }

    private String phase() {
        return AutoValues.phase(key);
    }

    private String model() {
        return recipe.model(phase());
    }
}
