package org.waggle.executor.rollout.episode;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.EpisodeFormat;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * A task for SFT whose prompts are an environment's opening messages, so that SFT and RL see the same tools and
 * observations. The completion is the expert's episode if there is an expert, and otherwise the wrapped task's
 * completion.
 */
public record ExpertTask(Task task, Guarded<Environment> environment, int maxTurns) implements Task {
    private static final String LAST_TURN = "expert-last-turn";

    @Override
    public long size(Split split) {
        return task.size(split);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        Problem problem = task.problem(seed, split, index);
        Trajectory played = new EpisodeLoop(environment, maxTurns, new Expert())
                .run(problem, seed.at("expert").at(index), 0);
        if (played.end() == Trajectory.End.FAILED) {
            throw new RunException(FailureKind.INPUT, played.failure());
        }
        Map<String, String> extra = new TreeMap<>(problem.extra());
        if (!played.turns().isEmpty()) {
            extra.put(ReservedExtra.REPLY, played.messages().toString());
            extra.put(ReservedExtra.TRAINED, ReservedExtra.COMPLETION_ONLY);
            extra.put(LAST_TURN, played.lastTurn().orElseThrow().action().text());
        }
        Chat opening = EpisodeFormat.asOpening(new Chat(played.opening().toString()));
        return new Problem(problem.id(), problem.prompt(), opening, problem.answer(), extra);
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        String last = problem.extra().get(LAST_TURN);
        if (last != null) {
            return last;
        }
        String own = task.hasDemonstrations() ? task.demonstration(problem, seed) : "";
        if (own.isBlank() && !problem.extra().containsKey(ReservedExtra.REPLY)) {
            throw RunException.input(
                    "Missing value: completion of problem %s (SFT needs one, because %s has no expert)",
                    problem.id(), environment.name());
        }
        return own;
    }

    private static final class Expert implements Agent {
        private @Nullable Episode episode;

        @Override
        public void start(Episode started, Chat opening) {
            episode = started;
        }

        @Override
        public Optional<Action> act(List<Observation> observations) {
            return Objects.requireNonNull(episode).expertAction();
        }
    }
}
