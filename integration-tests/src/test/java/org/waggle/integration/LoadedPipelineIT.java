package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.spark.ml.Pipeline;
import org.apache.spark.ml.PipelineModel;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.ml.PolicyModel;

/** A loaded pipeline loses neither its model's tools nor its weights without an error. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LoadedPipelineIT {
    private static final String TMPDIR = "java.io.tmpdir";

    @TempDir
    private Path folder;

    private static Dataset<Row> table() {
        return SharedSpark.session().sql("SELECT 'Hi' AS question");
    }

    private static PolicyModel model() {
        return new PolicyModel().setSource(VllmRuns.MODEL.toString()).setMaxTokens(2);
    }

    private String saved(PolicyModel model) throws IOException {
        String path = folder.resolve("pipeline").toString();
        new Pipeline()
                .setStages(new PipelineStage[] {model})
                .fit(table())
                .write()
                .overwrite()
                .save(path);
        return path;
    }

    private PolicyModel reloaded(PolicyModel model) throws IOException {
        return (PolicyModel) PipelineModel.load(saved(model)).stages()[0];
    }

    @Test
    void aModelThatWasSavedWithAnEnvironmentNeedsOneAgainOrNone() throws IOException {
        PolicyModel loaded = reloaded(reloaded(model().setEnvironment("adder")));

        assertThatThrownBy(() -> loaded.copy(ParamMap.empty()).transform(table()))
                .hasMessageStartingWith("Missing value: environment (the model was saved with one");
        assertThat(loaded.setEnvironment("adder").transform(table()).columns()).contains("prediction_episode");
        assertThat(reloaded(loaded.setEnvironment("none")).transform(table()).columns())
                .endsWith("prediction_reason");
    }

    @Test
    void aPipelineWhoseWeightsCannotBeBackedUpLoadsOnlyIfThatIsAllowed() throws IOException {
        String path = saved(model());
        String alone = folder.resolve("alone").toString();
        model().save(alone);
        PipelineModel.load(path);
        Map<String, String> allowing = new HashMap<>(System.getenv());
        allowing.put("WAGGLE_ALLOW_WARNINGS", "model-backup-failed");
        String usual = System.setProperty(TMPDIR, folder.resolve("absent").toString());
        try {
            assertThatThrownBy(() -> PipelineModel.load(path))
                    .hasMessageContainingAll("could not be backed up", "WAGGLE_ALLOW_WARNINGS=model-backup-failed");
            assertThat(PolicyModel.load(alone).uid()).startsWith("policyModel");
            UserEnvironment.use(allowing, "");
            assertThat(PipelineModel.load(path).stages()).hasSize(1);
        } finally {
            System.setProperty(TMPDIR, usual);
            UserEnvironment.use(System.getenv(), "");
        }
    }
}
