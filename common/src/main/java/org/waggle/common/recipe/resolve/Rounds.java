package org.waggle.common.recipe.resolve;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.yaml.YamlNode;

/**
 * Expands repeated phases. For example, {@code {type: rounds, times: 3, phases: [sample, sft]}} becomes six phases:
 * sample-1, sft-1, sample-2 and so on.
 */
final class Rounds {
    private static final String TYPE = "type";
    private static final String NAME = "name";
    private static final String TIMES = "times";
    private static final String PHASES = "phases";
    private static final String OPTIMIZER = "optimizer";
    private static final String MOMENTS = "moments";
    private static final int MAX_ROUNDS = 1000;

    private Rounds() {}

    static boolean isRounds(YamlNode node) {
        return node instanceof YamlNode.Mapping phase
                && phase.values().get(TYPE) instanceof YamlNode.Scalar type
                && type.text().equals("rounds");
    }

    /**
     * Returns the phases of all rounds, in order.
     *
     * @param named the phases of one round, with types and names filled in
     */
    static List<YamlNode> expanded(YamlNode.Mapping rounds, YamlNode.Items named) {
        int times = times(rounds);
        List<YamlNode> phases = new ArrayList<>();
        for (int round = 1; round <= times; round++) {
            for (YamlNode each : named.items()) {
                YamlNode copy = each.copy();
                if (copy instanceof YamlNode.Mapping phase
                        && phase.values().get(NAME) instanceof YamlNode.Scalar name) {
                    String numbered = name.text() + "-" + round;
                    phase.values().put(NAME, new YamlNode.Scalar(numbered, true, name.place()));
                    if (!phases.isEmpty()) {
                        keepMoments(phase);
                    }
                }
                phases.add(copy);
            }
        }
        return phases;
    }

    /**
     * Makes a phase keep the previous phase's optimizer moments by default. In a short phase, the harm of resetting
     * them would outweigh the gain from training.
     */
    private static void keepMoments(YamlNode.Mapping phase) {
        YamlNode optimizer = phase.values()
                .computeIfAbsent(OPTIMIZER, key -> new YamlNode.Mapping(new LinkedHashMap<>(), phase.place()));
        if (optimizer instanceof YamlNode.Mapping keys) {
            keys.values().putIfAbsent(MOMENTS, new YamlNode.Scalar("kept", false, phase.place()));
        }
    }

    static YamlNode.Items phases(YamlNode.Mapping rounds) {
        for (Map.Entry<String, YamlNode> key : rounds.values().entrySet()) {
            if (!List.of(TYPE, TIMES, PHASES).contains(key.getKey())) {
                throw RunException.input(
                        "Unknown key: %s (rounds have times and phases), %s",
                        key.getKey(), key.getValue().place());
            }
        }
        if (rounds.values().get(PHASES) instanceof YamlNode.Items phases) {
            return new YamlNode.Items(new ArrayList<>(phases.items()), phases.place());
        }
        throw RunException.input("Missing value: phases (a list of the phases to repeat), %s", rounds.place());
    }

    private static int times(YamlNode.Mapping rounds) {
        String text = rounds.values().get(TIMES) instanceof YamlNode.Scalar times ? times.text() : "none";
        if (!text.matches("[1-9]\\d{0,3}") || Integer.parseInt(text) > MAX_ROUNDS) {
            throw RunException.input(
                    "Invalid times: %s (must be an integer from 1 to %d), %s", text, MAX_ROUNDS, rounds.place());
        }
        return Integer.parseInt(text);
    }
}
