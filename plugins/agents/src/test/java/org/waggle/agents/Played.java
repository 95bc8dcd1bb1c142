package org.waggle.agents;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.LearnedReward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Json;
import org.waggle.executor.Examples;
import org.waggle.executor.score.reward.Unsampled;

/** Episodes for tests, without a model. */
public final class Played {
    /** The key is two moves east of the start, and the exit three moves south of the key. */
    public static final Problem MAZE = new Problem("maze", "4,02,32,00", "", Map.of());

    private Played() {}

    /** Takes one-letter actions until they or the episode end. */
    public static Completion letters(Episode episode, String actions) {
        ObjectNode opening = Chats.tree(episode.opening());
        List<Turn> turns = new ArrayList<>();
        for (int i = 0; i < actions.length(); i++) {
            Action action = new Action(actions.substring(i, i + 1));
            Outcome outcome = episode.step(action);
            turns.add(new Turn(action, outcome.observations(), outcome.rewards()));
            if (outcome.terminated() || outcome.truncated()) {
                break;
            }
        }
        return completion(new Trajectory(opening, turns, episode.finish(), End.TERMINATED, ""));
    }

    /** Returns a group of one episode that observes these texts. */
    public static Group observing(List<String> texts) {
        List<Turn> turns = texts.stream()
                .map(text -> new Turn(new Action("a"), List.of(Observation.user(text)), Map.of()))
                .toList();
        return Unsampled.group(
                MAZE,
                List.of(completion(new Trajectory(Chats.tree(Chats.of(MAZE)), turns, Map.of(), End.TERMINATED, ""))));
    }

    private static Completion completion(Trajectory trajectory) {
        return Unsampled.completion(0, "").with(Completion.EPISODE, Json.line(trajectory));
    }

    /** Returns a reward's state after a step in which one episode observes these texts. */
    public static byte[] step(LearnedReward reward, byte[] state, int step, List<String> texts) {
        StepContext context = StepContext.single(new Seed(step));
        ScoredGroup group = new ScoredGroup(observing(texts), Map.of(), new double[1]);
        return reward.after(state, List.of(reward.observe(group, state, context)), context);
    }

    /** Returns a reward's score of each turn of an episode that observes these texts. */
    public static double[] scores(LearnedReward reward, byte[] state, List<String> texts) {
        return reward.score(observing(texts), state, Examples.CONTEXT).steps()[0];
    }
}
