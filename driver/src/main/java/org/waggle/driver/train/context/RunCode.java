package org.waggle.driver.train.context;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.ColumnReader;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.script.ScriptChannel;
import org.waggle.driver.train.script.ScriptScoring;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonComponent;
import org.waggle.executor.call.python.PythonExecutable;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.call.python.WorkerRuns;
import org.waggle.executor.score.environment.PythonEnvironment;
import org.waggle.executor.score.reward.external.FunctionReward;
import org.waggle.executor.score.reward.external.TrainerState;

/** Broadcasts a run's Python code, and binds its rewards and environment to that code and to the current step. */
public final class RunCode implements AutoCloseable {
    private final String run = WorkerRuns.open();
    private final Map<String, Broadcast<byte[]>> archives = new TreeMap<>();
    private final ScriptChannel script = ScriptChannel.ofThisThread();
    private final Schedule schedule;
    private final SparkConf conf;

    /**
     * Broadcasts the code.
     *
     * @param recipe the recipe with all phases of the run
     * @param code the Python code, keyed by its file name in the recipe; executors read any other file themselves
     */
    public RunCode(JavaSparkContext spark, Recipe recipe, Map<String, PythonCode> code) {
        code.forEach((file, packed) -> archives.put(file, spark.broadcast(packed.archive())));
        this.schedule = new Schedule(recipe);
        this.conf = spark.getConf();
    }

    /** Returns the script that started the run. Without one, it has no functions. */
    public ScriptChannel script() {
        return script;
    }

    /** Returns the caller of the rewards that run in the user's script. */
    public ScriptScoring inScript() {
        return new ScriptScoring(script, run);
    }

    /** Returns a node's rewards for a training step. */
    public SortedMap<String, Reward> training(NodeRecipe node, Step step) {
        return bind(node.rewards(), () -> TrainerState.after(step.inPhase() - 1, step.phase(), node.task()));
    }

    /** Returns a recipe's rewards for the evaluation after a number of steps of the run. */
    public SortedMap<String, Reward> evaluation(Recipe recipe, int finished) {
        return bind(recipe.rewards(), () -> {
            if (schedule.size() == 0) {
                return TrainerState.NONE;
            }
            Step last = schedule.at(Math.max(1, Math.min(finished, schedule.size())));
            return TrainerState.after(finished < 1 ? 0 : last.inPhase(), last.phase(), recipe.task());
        });
    }

    /** Returns rewards bound to the run's code, but to no step. */
    public SortedMap<String, Reward> beforeTraining(Map<String, Reward> rewards) {
        return bind(rewards, () -> TrainerState.NONE);
    }

    /** Returns a recipe's environment, bound to the run's code. */
    public Environment environment(Recipe recipe) {
        return (Environment) Components.replace(
                recipe.environment(), PythonEnvironment.class, python -> python.bind(program(python)));
    }

    /** As {@link ColumnReader#mayRead}, but searches a function's stored code, since its file may be gone. */
    public boolean mayRead(ColumnReader reader, String column) {
        if (reader instanceof FunctionReward function) {
            Broadcast<byte[]> archive = archives.get(function.file());
            if (archive != null) {
                return new PythonCode(archive.value()).mayRead(function.function(), column);
            }
        }
        return reader.mayRead(column);
    }

    private SortedMap<String, Reward> bind(Map<String, Reward> rewards, Supplier<TrainerState> state) {
        SortedMap<String, Reward> bound = new TreeMap<>(rewards);
        bound.replaceAll((name, reward) -> (Reward) Components.replace(
                reward, FunctionReward.class, function -> function.bind(program(function), state.get())));
        return bound;
    }

    private WorkerProgram program(PythonComponent component) {
        String file = component.file();
        Broadcast<byte[]> archive = archives.get(file);
        return new WorkerProgram(
                run,
                file,
                interpreter(component, conf),
                archive == null ? WorkerProgram.ofFile(component).code() : () -> new PythonCode(archive.value()));
    }

    /** Returns the Python interpreter that a component names, else PySpark's; empty for the default. */
    public static String interpreter(PythonComponent component, SparkConf conf) {
        return PythonExecutable.configured(component.executable(), conf.get("spark.pyspark.python", ""))
                .orElse("");
    }

    @Override
    public void close() {
        WorkerRuns.close(run);
        archives.values().forEach(Broadcast::destroy);
    }
}
