package org.waggle.driver.run.input;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;

@Tag("slow")
class NamedCheckpointsTest {
    @TempDir
    private java.nio.file.Path folder;

    /** The local disk, on which not even root can create a file named keep. */
    public static final class UnmarkableFileSystem extends RawLocalFileSystem {
        @Override
        public URI getUri() {
            return URI.create("unmarkable:///");
        }

        @Override
        public File pathToFile(Path path) {
            return super.pathToFile(path.getName().equals("keep") ? new Path(path, "missing/keep") : path);
        }
    }

    private Recipe startingFrom(String model, Storage storage) throws IOException {
        String yaml = "{models: {policy: src/test/resources/reward-models/base}, task: '%s', phases: [{type: sft}]}"
                .formatted(Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"a\"}\n"));
        Recipe recipe = new TrainingRecipes(
                        new RunResolutionContext(storage, new SparkConf(false).setMaster("local[1]")), warning -> {})
                .read("recipe.yaml", yaml, List.of());
        ModelRecipe.Pretrained policy = (ModelRecipe.Pretrained) recipe.trained();
        return Records.with(recipe, "models", Map.of("policy", Records.with(policy, "path", model)));
    }

    @Test
    void aCheckpointThatCannotBeMarkedIsRefusedOnlyToANewRunWhileItsOwnRunTrains() throws IOException {
        Configuration hadoop = new Configuration();
        hadoop.set("fs.unmarkable.impl", UnmarkableFileSystem.class.getName());
        Storage storage = new Storage(hadoop);
        RunFolder theirs = new RunFolder(storage.qualified(folder + "/theirs"));
        RunFolder ours = new RunFolder(storage.qualified(folder + "/ours"));
        java.nio.file.Path model = Files.createDirectories(folder.resolve("theirs/checkpoints/step-000001/policy"));
        Files.createFile(model.resolveSibling("manifest.json"));
        storage.replace(theirs.recipe(), new byte[0]);
        Recipe recipe = startingFrom("unmarkable:" + model, storage);
        NamedCheckpoints named = new NamedCheckpoints(storage, ours);

        assertThatCode(() -> named.keep(recipe)).doesNotThrowAnyException();
        try (Lease training = Lease.acquire(storage, theirs.lease())) {
            training.check();
            assertThatThrownBy(() -> named.keep(recipe))
                    .hasMessageContaining(model + " as a model: its run or series may delete it");

            storage.makeFolder(ours.root());
            storage.replace(ours.metrics(), new byte[0]);
            assertThatCode(() -> named.keep(recipe)).doesNotThrowAnyException();
        }
    }
}
