package org.waggle.executor.score.reward.external;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.python.PythonCode;

/** A reward function as TRL's {@code GRPOTrainer} calls it, except that one call scores one group. */
@Doc("A Python reward function written for TRL's GRPOTrainer. The run stores the code and sends it to the executors.")
public record TrlReward(
        @Resource(Resource.Kind.PYTHON)
        @Doc("A .py file on the driver, or a .zip from a run's reward-code folder. The Python API writes a .pkl.")
        String file,

        @Default("reward") @Doc("Name of the function or other callable in the file.")
        String function,

        String executable,

        @Default("600") @Doc("Time limit of one call in seconds, including imports.")
        int timeoutSeconds,

        @Default("auto")
        @Doc("text: each message's content is its whole text. trl: reasoning is in reasoning_content, and a tool's list"
                + " stays a list. auto: as in TRL, trl in an episode with tools and otherwise text.")
        Messages messages,

        @Default("executors")
        @Doc("executors: one call per group. script: one call per batch in the Python script that trains, if there is"
                + " one; its reward_process sets this.")
        Location process)
        implements FunctionReward {
    /** The form of the messages in {@code completions}. */
    public enum Messages {
        /** Each message's content is the unparsed text that the policy generated or received. */
        TEXT,
        /** Messages are parsed as {@code GRPOTrainer} parses them when it has tools. */
        TRL,
        /** {@link #TRL} in an episode with tools, and otherwise {@link #TEXT}. */
        AUTO
    }

    /** The process in which the function runs. */
    public enum Location {
        /** A worker process on each executor. */
        EXECUTORS,
        /** The script that started the run; without it, the executors. */
        SCRIPT
    }

    /** Validates the settings without reading the file. */
    public TrlReward {
        FunctionReward.check(file, function, timeoutSeconds);
    }

    /** Returns whether any of the rewards is or wraps a TRL function. */
    public static boolean isIn(Map<String, Reward> rewards) {
        return !Components.find(rewards, TrlReward.class).isEmpty();
    }

    @Override
    public String toString() {
        return "reward function " + function + PythonCode.origin(file);
    }
}
