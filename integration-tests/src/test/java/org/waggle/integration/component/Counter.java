package org.waggle.integration.component;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;

/** Deterministic results that arrive at unpredictable times. Even a random model gets varying rewards. */
@Doc("Counts the characters of each turn, and rewards short turns.")
public record Counter(
        @Default("3") @Doc("Turns of an episode.") int turns,

        @Default("-1") @Doc("Index of a sample whose second turn throws.")
        int crashes)
        implements Environment {
    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return new Episode() {
            private int turn;

            @Override
            public Chat opening() {
                return Chats.appended(Chats.of(problem), " ", "Start at %d.".formatted(group.below(10)));
            }

            @Override
            public Outcome step(Action action) {
                LockSupport.parkNanos(System.nanoTime() % TimeUnit.MILLISECONDS.toNanos(5));
                if (++turn == 2 && sample == crashes) {
                    throw new IllegalStateException("the counter broke");
                }
                int length = action.text().length();
                Observation count = Observation.user("Counted %d.".formatted(length));
                return new Outcome(List.of(count), Map.of("brevity", 1.0 / (1 + length)), turn == turns, false);
            }

            @Override
            public Map<String, Double> finish() {
                return Map.of("finished", turn == turns ? 1.0 : 0.0);
            }

            @Override
            public Optional<Action> expertAction() {
                return Optional.of(new Action(String.valueOf(turn)));
            }
        };
    }
}
