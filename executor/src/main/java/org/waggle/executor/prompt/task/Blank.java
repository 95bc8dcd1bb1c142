package org.waggle.executor.prompt.task;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;

/** The task of an environment that needs no dataset. Episodes differ by their seeds. */
@Doc("Endless empty prompts, for an environment that generates its own problems.")
public record Blank(
        @Default("32") @Doc("Number of episodes to evaluate on, >= 0.")
        int heldOut) implements Task {
    public Blank {
        Check.that(heldOut >= 0, "held-out", heldOut, "must be >= 0");
    }

    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? Long.MAX_VALUE : heldOut;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        String id = (split == Split.TRAIN ? "train-" : "held-out-") + index;
        return new Problem(id, "", Chats.of(new Problem(id, "", "", Map.of())), "", Map.of());
    }

    @Override
    public boolean hasDemonstrations() {
        return false;
    }
}
