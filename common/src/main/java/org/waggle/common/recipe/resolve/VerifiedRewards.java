package org.waggle.common.recipe.resolve;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Choice;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Tells the methods that label completions as correct which reward channels decide that. The composed reward cannot,
 * since a bonus for the format lifts a wrong answer.
 *
 * @param undecided receives the message for a phase whose channels cannot be told; its composed reward then decides
 */
record VerifiedRewards(AutoValues recipe, Consumer<RunException> undecided) {
    private static final String VERIFIERS = "verifiers";

    /** What a method's query writes for the score that labels a rollout of the latest phase without such a query. */
    private static final String MARK = "/* verified */ reward";

    void apply() {
        // Backwards, so that the earlier queries still have their marks.
        for (int index = YamlPath.items(recipe.recipe(), "phases").size() - 1; index >= 0; index--) {
            for (YamlNode.Mapping component : components(index)) {
                if (isDefault(component, VERIFIERS) && isDefault(component, "threshold")) {
                    fill(component, index);
                } else if (isMarked(component)) {
                    rewrite(component, index);
                } else if (component.values().containsKey("threshold")
                        && !component.values().containsKey("graders")) {
                    requireKnown(component, index);
                }
            }
        }
    }

    private void fill(YamlNode.Mapping component, int index) {
        String advice = "set verifiers or threshold in its " + YamlPath.text(component, "type");
        String place = Term.AUTO_OF.of(phase(index) + "." + VERIFIERS);
        List<YamlNode> names = new ArrayList<>();
        deciding(index, component, advice).forEach(name -> names.add(new YamlNode.Scalar(name, true, place)));
        component.values().put(VERIFIERS, new YamlNode.Items(names, place));
    }

    /** A misspelt channel would leave the decision to the composed reward. Selectors check their own. */
    private void requireKnown(YamlNode.Mapping component, int index) {
        List<String> known = recipe.names(choices(index, component).rewardsPath());
        for (YamlNode name : YamlPath.items(component, VERIFIERS)) {
            if (name instanceof YamlNode.Scalar channel && !known.contains(channel.text())) {
                throw RunException.input(
                        "Invalid verifiers of %s: %s (must be among %s)", phase(index), channel.text(), known);
            }
        }
    }

    private TrainingChoices choices(int index, YamlNode.Mapping component) {
        return new TrainingChoices(
                recipe, new Undecided(Choice.VERIFIERS, List.class, component, VERIFIERS, phase(index)));
    }

    private void rewrite(YamlNode.Mapping query, int index) {
        String advice = "join them in one function, or give %s a query of your own".formatted(phase(index));
        String scores = IntStream.iterate(index - 1, earlier -> earlier >= 0, earlier -> earlier - 1)
                .filter(earlier ->
                        recipe.at(phase(earlier) + ".type").filter("rl"::equals).isPresent())
                .filter(earlier -> components(earlier).stream().noneMatch(VerifiedRewards::isMarked))
                .limit(1)
                .boxed()
                .flatMap(earlier -> deciding(earlier, query, advice).stream())
                .map(name -> "rewards['%s']".formatted(name.replaceAll("['\\\\]", "\\\\$0")))
                .collect(Collectors.joining(", "));
        if (!scores.isEmpty() && query.values().get("sql") instanceof YamlNode.Scalar sql) {
            // Spark sorts NaN last, so the minimum is that of the channels that apply.
            String lowest = "coalesce(nanvl(array_min(array(%s)), NULL), reward)".formatted(scores);
            query.values().put("sql", new YamlNode.Scalar(sql.text().replace(MARK, lowest), true, sql.place()));
        }
    }

    /** Returns a phase's verifiers, else its only other reward that looks at the content. */
    private List<String> deciding(int index, YamlNode.Mapping component, String advice) {
        TrainingChoices phase = choices(index, component);
        ImitationChoices choices = new ImitationChoices(phase, true);
        if (!choices.verifiers().isEmpty()) {
            return choices.verifiers();
        }
        if (choices.graders().size() != 1 && phase.rewards().size() > 1) {
            undecided.accept(RunException.input(
                    "Cannot infer which of the rewards %s of %s says whether a completion is correct (%s)",
                    String.join(", ", phase.rewards().keySet()), phase(index), advice));
            return List.of();
        }
        return choices.graders();
    }

    private List<YamlNode.Mapping> components(int index) {
        return recipe.node(phase(index)).stream()
                .flatMap(VerifiedRewards::within)
                .toList();
    }

    private static Stream<YamlNode.Mapping> within(YamlNode node) {
        return node instanceof YamlNode.Mapping map
                ? Stream.concat(Stream.of(map), map.values().values().stream().flatMap(VerifiedRewards::within))
                : Stream.empty();
    }

    private static boolean isDefault(YamlNode component, String key) {
        return YamlPath.child(component, key)
                .filter(value -> value.origin() == YamlNode.Origin.DEFAULT)
                .isPresent();
    }

    private static boolean isMarked(YamlNode.Mapping component) {
        return component.values().get("sql") instanceof YamlNode.Scalar sql
                && sql.text().contains(MARK);
    }

    private static String phase(int index) {
        return "phases[%d]".formatted(index);
    }
}
