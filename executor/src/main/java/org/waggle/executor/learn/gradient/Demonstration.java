package org.waggle.executor.learn.gradient;

import java.util.Objects;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ImageGrid;

/**
 * An SFT example: a problem and the target completion that its task provides.
 *
 * @param seed for the random choices of this example
 */
record Demonstration(Problem problem, String text, Seed seed) {
    static Demonstration of(Guarded<Task> task, Prompts prompts, Seed runSeed, long index) {
        Seed seed = runSeed.at("demonstration").at(index);
        return task.callWithoutTimeout("training problem " + index, it -> {
            Problem problem = ImageGrid.noted(prompts::processor, it.problem(runSeed, Split.TRAIN, index));
            String text = it.demonstration(problem, seed);
            return new Demonstration(problem, Objects.requireNonNull(text, "demonstration"), seed);
        });
    }
}
