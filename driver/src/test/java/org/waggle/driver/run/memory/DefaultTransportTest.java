package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.common.recipe.GradientTransport.BFLOAT16;
import static org.waggle.common.recipe.GradientTransport.FLOAT32;
import static org.waggle.driver.run.memory.LargeModels.STORAGE;
import static org.waggle.driver.run.memory.LargeModels.cluster;
import static org.waggle.driver.run.memory.LargeModels.local;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.TaskGpus;

class DefaultTransportTest {
    private static final String STATED = "engine.gradient-transport=float32";

    private final LargeModels models;

    DefaultTransportTest(@TempDir Path root) {
        models = new LargeModels(root);
    }

    @Test
    void gradientsAreRoundedBetweenGpuExecutorsAndTheChoiceIsShown() throws IOException {
        RunResolutionContext context = new RunResolutionContext(STORAGE, cluster(2));

        assertThat(models.recipe("tiny", context).engine().gradientTransport()).isEqualTo(BFLOAT16);
        assertThat(context.decisions()).contains("engine.gradient-transport: bfloat16");
    }

    @Test
    void oneProcessAndCpuExecutorsKeepFloat32() throws IOException {
        assertThat(transport(local(80))).isEqualTo(FLOAT32);
        assertThat(transport(cluster(1).set(TaskGpus.AMOUNT, "8"))).isEqualTo(FLOAT32);
        assertThat(transport(cluster(8).remove(TaskGpus.AMOUNT))).isEqualTo(FLOAT32);
    }

    @Test
    @Tag("slow")
    void aRecipeThatStatesItsTransportItsLanesOrFullPrecisionKeepsFloat32() throws IOException {
        assertThat(transport(cluster(8), STATED)).isEqualTo(FLOAT32);
        assertThat(transport(cluster(8), "engine.precision=float32")).isEqualTo(FLOAT32);
        assertThat(transport(cluster(8), "engine.lanes=8")).isEqualTo(FLOAT32);
        assertThat(transport(cluster(8), "engine.lanes=8", "engine.gradient-transport=auto"))
                .isEqualTo(BFLOAT16);
    }

    @Test
    @Tag("slow")
    void aBegunRunKeepsItsTransportOnAnyCluster() throws IOException {
        Recipe exact = models.recipe("tiny", cluster(8), STATED);
        Recipe rounded = models.recipe("tiny", cluster(8));

        assertThat(resumed(exact, cluster(8))).isEqualTo(FLOAT32);
        assertThat(resumed(rounded, cluster(1))).isEqualTo(BFLOAT16);
        assertThat(resumed(rounded, cluster(8), STATED))
                .as("a stated value, which must be reported as a difference")
                .isEqualTo(FLOAT32);
    }

    private GradientTransport transport(SparkConf conf, String... overrides) throws IOException {
        return models.recipe("tiny", conf, overrides).engine().gradientTransport();
    }

    private GradientTransport resumed(Recipe begun, SparkConf conf, String... overrides) throws IOException {
        return models.resumed(begun, "tiny", conf, overrides).engine().gradientTransport();
    }
}
