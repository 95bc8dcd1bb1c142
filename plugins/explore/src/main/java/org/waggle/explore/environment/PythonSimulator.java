package org.waggle.explore.environment;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Script;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.Json;
import org.waggle.executor.score.reward.external.AdaptedPython;
import org.waggle.executor.score.reward.external.PythonAdapter;
import org.waggle.executor.score.reward.external.PythonProgram;
import org.waggle.explore.environment.Simulator.Actor;
import org.waggle.explore.environment.Simulator.Spaces;
import org.waggle.explore.network.MiniBatches;

/** A Gymnasium environment. A task steps several instances in lockstep, with one request to Python per time step. */
@Doc("A Gymnasium-style Python environment with numeric observations. The run stores the code.")
public record PythonSimulator(
        @Shorthand("(?s).*\\.py") @Resource(Resource.Kind.PYTHON) @Doc("A .py file on the driver.")
        String file,

        @Default("make_env") @Doc("Name of a class or function that creates an instance without arguments.")
        String function,

        @Default("0")
        @Doc(
                "Number of steps after which an episode is truncated; 0 for the environment's TimeLimit or spec.max_episode_steps, else 1000.")
        int maxSteps,

        @Default("false")
        @Doc("Learns behaviors from the last render(), scaled down to gray 32 x 32, instead of the last observation.")
        boolean render,

        String executable,

        @Default("120") @Doc("Time limit in seconds for one reset or step of up to 32 instances, imports included.")
        int timeoutSeconds)
        implements Simulator, AdaptedPython {
    private static final Script ADAPTER = Script.of(PythonSimulator.class, "gymnasium_adapter.py");
    private static final int INSTANCES = 32;

    /** Validates the settings without reading the file. */
    public PythonSimulator {
        Check.that(file.endsWith(".py"), "file", file, "must be a .py file");
        Check.that(maxSteps >= 0, "max-steps", maxSteps, "must be >= 0");
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
    }

    @Override
    public Simulator bind(PythonProgram program) {
        return new Bound(this, program);
    }

    @Override
    public Spaces spaces() {
        return bind(program()).spaces();
    }

    @Override
    public List<Playout> run(List<? extends Actor> actors) {
        return bind(program()).run(actors);
    }

    private record Bound(PythonSimulator spec, PythonProgram program) implements Simulator {
        @Override
        public Spaces spaces() {
            try (PythonAdapter python = new PythonAdapter(ADAPTER, spec, program)) {
                return spaces(python);
            }
        }

        private static Spaces spaces(PythonAdapter python) {
            JsonNode sizes = python.call(Map.of("call", "spaces"));
            return new Spaces(
                    sizes.path("observations").asInt(),
                    sizes.path("actions").asInt(),
                    sizes.path("discrete").asBoolean());
        }

        @Override
        public List<Playout> run(List<? extends Actor> actors) {
            List<Playout> playouts = new ArrayList<>();
            try (PythonAdapter python = new PythonAdapter(ADAPTER, spec, program)) {
                Spaces spaces = spaces(python);
                MiniBatches.of(actors, INSTANCES).forEach(batch -> playouts.addAll(run(python, spaces, batch)));
            }
            return playouts;
        }

        private List<Playout> run(PythonAdapter python, Spaces spaces, List<? extends Actor> actors) {
            List<Long> seeds = actors.stream()
                    .map(actor -> actor.seed().below(Integer.MAX_VALUE))
                    .toList();
            JsonNode reset = python.call(Map.of("call", "reset", "seeds", seeds));
            JsonNode first = reset.path("observations");
            int limit =
                    spec.maxSteps() > 0 ? spec.maxSteps() : reset.path("limit").asInt();
            List<Recorder> recorders = IntStream.range(0, actors.size())
                    .mapToObj(i -> new Recorder(actors.get(i), spaces, numbers(first.path(i))))
                    .toList();
            List<Integer> running = IntStream.range(0, actors.size()).boxed().toList();
            for (int time = 0; time < limit && !running.isEmpty(); time++) {
                running = step(python, recorders, running);
            }
            JsonNode ends = python.call(Map.of("call", "finish", "count", actors.size(), "render", spec.render()))
                    .path("ends");
            return IntStream.range(0, actors.size())
                    .mapToObj(i -> recorders
                            .get(i)
                            .finish(
                                    numbers(ends.path(i).path("behavior")),
                                    numbers(ends.path(i).path("image"))))
                    .toList();
        }

        /** Advances the running instances by one time step, and returns the indices of the unfinished instances. */
        private static List<Integer> step(PythonAdapter python, List<Recorder> recorders, List<Integer> running) {
            List<double[]> actions =
                    running.stream().map(i -> recorders.get(i).act()).toList();
            JsonNode steps = python.call(Map.of("call", "step", "instances", running, "actions", actions))
                    .path("steps");
            List<Integer> left = new ArrayList<>();
            for (int i = 0; i < running.size(); i++) {
                JsonNode step = steps.path(i);
                recorders
                        .get(running.get(i))
                        .add(
                                numbers(step.path("observation")),
                                step.path("reward").asDouble(),
                                step.path("aux_reward").asDouble());
                if (!step.path("done").asBoolean()) {
                    left.add(running.get(i));
                }
            }
            return left;
        }

        private static double[] numbers(JsonNode array) {
            return Json.elements(array).mapToDouble(JsonNode::asDouble).toArray();
        }
    }
}
