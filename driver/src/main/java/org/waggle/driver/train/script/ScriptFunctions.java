package org.waggle.driver.train.script;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.score.reward.external.PlannedCall;
import org.waggle.executor.score.reward.external.PythonFunction;
import org.waggle.executor.score.reward.external.TrlCall;
import org.waggle.executor.score.reward.external.TrlReward;

/** Checks, before training, the reward functions that a recipe places in the script. */
public record ScriptFunctions(ScriptChannel script) {
    /** Returns the rewards that the script calls, in a form that lets it check their signatures. */
    public Map<String, Reward> inScript(Map<String, Reward> bound) {
        Map<String, Reward> checked = new TreeMap<>();
        script.served(bound).forEach((channel, call) -> checked.put(channel, new Checked(script, channel, call)));
        return checked;
    }

    /** Returns the other rewards. */
    public Map<String, Reward> onExecutors(Map<String, Reward> bound) {
        Map<String, Reward> others = new TreeMap<>(bound);
        others.keySet().removeAll(script.served(bound).keySet());
        return others;
    }

    /**
     * Requires a stored copy of each such function that executors must call: because the script is absent, or for
     * completions outside the step's batch.
     *
     * @param code the recipe's code, by file
     * @param searches whether a sampler scores its candidates
     * @return a note on those functions; empty if there are none
     * @throws RunException if one could not be stored
     */
    public String requireCopies(Recipe recipe, Map<String, PythonCode> code, boolean searches) {
        boolean isOutsideBatch = searches || !(recipe.exchange() instanceof ExchangeRecipe.None);
        String outside = searches ? "the sampler's candidates" : "the groups of other nodes";
        Set<String> notes = new TreeSet<>();
        channels(recipe).forEach(entry -> {
            String channel = entry.getKey();
            if (!(entry.getValue() instanceof TrlReward reward) || reward.process() != TrlReward.Location.SCRIPT) {
                return;
            }
            Optional<String> whyNot =
                    Optional.ofNullable(code.get(reward.file())).flatMap(PythonCode::whyNotStored);
            if (!script.serves(channel, reward)) {
                whyNot.ifPresent(
                        reason -> refuse(channel, "without its script", reason, "resume in Python, with the function"));
                notes.add("without its script, the reward %s runs on the executors, as the run stored it"
                        .formatted(channel));
            } else if (isOutsideBatch) {
                whyNot.ifPresent(reason -> refuse(channel, "for " + outside, reason, "create what it needs inside it"));
                notes.add("executors score %s with a copy of the reward %s".formatted(outside, channel));
            }
        });
        return String.join("; ", notes);
    }

    private static void refuse(String channel, String when, String reason, String remedy) {
        throw RunException.input(
                "Cannot call the reward %s %s: it cannot be sent to the executors, because %s (%s)",
                channel, when, reason, remedy);
    }

    private static Stream<Map.Entry<String, Reward>> channels(Recipe recipe) {
        return Stream.concat(
                recipe.rewards().entrySet().stream(),
                recipe.allNodes().values().stream().flatMap(node -> node.rewards().entrySet().stream()));
    }

    private record Checked(ScriptChannel script, String channel, TrlCall call) implements PythonFunction {
        @Override
        public Optional<String> mismatch(PlannedCall planned) {
            return call.mismatch(planned, request -> script.ask(check(request)));
        }

        private String check(ObjectNode request) {
            return request.put("purpose", "check").put("channel", channel).toString();
        }

        @Override
        public Scores score(Group group, StepContext context) {
            return call.score(group, context);
        }
    }
}
