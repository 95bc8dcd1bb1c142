package org.waggle.executor.score.reward.external;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.call.python.PythonCode;

/**
 * A reward function that receives text: the keyword arguments {@code prompts}, {@code completions}, {@code answer} and
 * the problem's other columns, each a list with an entry per completion of a group. It gets only the keywords that its
 * signature accepts, and returns a list of numbers. The worker calls it like a {@link TrlReward} instead if it reads a
 * conversation as messages, or requires an argument that only TRL passes.
 */
@Doc(
        "A Python function f(prompts, completions, answer, **columns) that takes lists and returns a list"
                + " of numbers. Prompts and completions are strings; one that reads them as messages is called as a TRL function.")
public record PythonReward(
        @Shorthand("(?s).*\\.py")
        @Resource(Resource.Kind.PYTHON)
        @Doc("The Python file. The run stores it and sends it to the executors, unless only they have it.")
        String file,

        @Default("reward") @Doc("Name of the function.") String function,

        String executable,

        @Default("20") @Doc("Time limit of one call in seconds, including imports.")
        int timeoutSeconds)
        implements FunctionReward {
    /** Validates the settings without reading the file. */
    public PythonReward {
        FunctionReward.check(file, function, timeoutSeconds);
    }

    @Override
    public boolean isLeftToExecutors(String original) {
        return !UserEnvironment.current().file(original).exists();
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public String toString() {
        return "reward function " + function + PythonCode.origin(file);
    }
}
