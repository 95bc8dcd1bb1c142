package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier;

/** Resolves the {@code auto} keys of a selector of completions to imitate, from the rewards of its phase. */
record ImitationChoices(TrainingChoices phase, boolean isOpen) {
    static final String NO_BOUND = "-1e300";

    ImitationChoices(TrainingChoices phase) {
        this(
                phase,
                Stream.of("min-reward", "threshold")
                        .flatMap(bound -> YamlPath.child(phase.key().record(), bound).stream())
                        .anyMatch(bound -> bound.origin() == YamlNode.Origin.AUTO));
    }

    String threshold() {
        return text("relative").equals("true")
                        || (hasScores() && !text("relative").equals("false"))
                ? "0"
                : NO_BOUND;
    }

    /**
     * Returns whether a reward threshold is measured from the group's mean. It is if the threshold is 0 and some reward
     * gives graded scores rather than pass or fail. A nonzero threshold is assumed to be on the reward's own scale.
     */
    boolean isRelative() {
        return text("threshold").equals("0") && hasScores();
    }

    /** A check of the format says which completions are right only if no reward looks at their content. */
    List<String> verifiers() {
        return channels((channel, reward) -> isVerifier(reward) || (reward instanceof Verifier && hasOnlyForm()));
    }

    /** A reward model needs no grader: its scores only rank, and no score is too low. */
    List<String> graders() {
        return hasScores()
                ? List.of()
                : channels((channel, reward) -> !isVerifier(reward)
                        && (!isOfForm(channel, reward)
                                || (hasOnlyForm() && verifiers().isEmpty())));
    }

    private static boolean isVerifier(Reward reward) {
        return reward.kind() == Reward.Kind.LEARNED_VERDICT
                || (reward instanceof Verifier
                        && (reward.inspectsRows()
                                || !reward.neededColumns(Set.of()).isEmpty()));
    }

    private boolean isOfForm(String channel, Reward reward) {
        String path = phase.rewardsPath() + "." + channel;
        return reward instanceof Verifier
                ? !isVerifier(reward)
                : phase.isType(path, "length") || phase.isType(path, "finished");
    }

    private boolean hasOnlyForm() {
        return channels((channel, reward) -> !isOfForm(channel, reward)).isEmpty();
    }

    private boolean hasScores() {
        return phase.rewards().values().stream()
                .anyMatch(reward -> reward.kind().isScore());
    }

    /** Returns no channel if the selector was given its bound, which then decides alone. Penalties are left out. */
    private List<String> channels(BiPredicate<String, Reward> test) {
        return phase.rewards().entrySet().stream()
                .filter(each -> isOpen && test.test(each.getKey(), each.getValue()))
                .map(each -> each.getKey())
                .filter(channel -> phase.composer().stream()
                        .allMatch(composer -> composer.linearWeight(channel).orElse(1) > 0))
                .toList();
    }

    private String text(String key) {
        return YamlPath.text(phase.key().record(), key);
    }
}
