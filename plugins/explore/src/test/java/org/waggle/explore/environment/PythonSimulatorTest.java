package org.waggle.explore.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Seed;

class PythonSimulatorTest {
    private static final String SOURCE = """
        import random
        from types import SimpleNamespace

        class Line:
            action_space = SimpleNamespace(low=[0], high=[10])
            observation_space = SimpleNamespace(n=3)

            def reset(self, seed):
                self.time = 0
                return 0, {}

            def step(self, action):
                self.time += 1
                info = {"aux_reward": random.random(), "behavior": [self.time]}
                return self.time % 3, action[0], action[0] == 10, False, info

        class Old(Line):
            def step(self, action):
                return 0, 0, True, {}

        class Infinite(Line):
            def step(self, action):
                return 0, float("inf"), True, False, {}

        class Raises(Line):
            def reset(self, seed):
                raise ValueError("no license")

        class Long(Line):
            spec = SimpleNamespace(max_episode_steps=1600)

        class Wrapped(Line):
            def __init__(self):
                self.env = SimpleNamespace(spec=None, _max_episode_steps=7)
        """;

    @TempDir
    static Path folder;

    private record Constant(double action, Seed seed) implements Simulator.Actor {
        @Override
        public double[] act(double[] observation, int time) {
            return new double[] {action};
        }
    }

    private static List<Playout> run(String function, Constant... actors) throws IOException {
        String file = Files.writeString(folder.resolve("line.py"), SOURCE).toString();
        return new PythonSimulator(file, function, 4, false, "", 60).run(List.of(actors));
    }

    @Test
    @Tag("slow")
    void episodesEndSeparatelyAndDoNotDependOnTheirBatch() throws IOException {
        Constant slow = new Constant(-0.5, new Seed(1));

        List<Playout> playouts = run("Line", new Constant(1, new Seed(2)), slow);

        assertThat(playouts).extracting(Playout::totalReward).containsExactly(10.0, 4 * 2.5);
        assertThat(playouts.get(1).transitions().get(2).observation()).containsExactly(0, 0, 1);
        assertThat(playouts.get(1).behavior()).containsExactly(4);
        assertThat(playouts.get(1).image()).containsExactly(0, 1, 0);
        assertThat(run("Line", slow).get(0)).usingRecursiveComparison().isEqualTo(playouts.get(1));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        Old;      but must return (observation, reward, terminated, truncated, info)
        Infinite; Invalid reward of the environment: Infinity after 0 steps (must be finite)
        Raises;   ValueError: no license (line.py line 27)
        Missing;  select one with the key function
        """)
    void aMistakeInTheEnvironmentIsNamed(String function, String message) {
        assertThatThrownBy(() -> run(function, new Constant(0, new Seed(1)))).hasMessageContaining(message);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"Long, 0, 1600", "Long, 4, 4", "Wrapped, 0, 7", "Line, 0, 1000"})
    void anEpisodeHasTheStatedLimitElseTheEnvironmentsOwn(String function, int stated, int steps) throws IOException {
        String file = Files.writeString(folder.resolve("line.py"), SOURCE).toString();

        List<Playout> playouts =
                new PythonSimulator(file, function, stated, false, "", 60).run(List.of(new Constant(0, new Seed(1))));

        assertThat(playouts.get(0).behavior()).containsExactly(steps);
    }
}
