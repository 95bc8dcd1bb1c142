package org.waggle.ml;

import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.param.Param;
import org.waggle.common.warning.ScriptWarning;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.table.InferenceHints;

/** Loads a {@link PolicyModel} with its weights, but without the params that could make it run code. */
final class PolicyModelReader extends ParamsReader<PolicyModel> {
    @Override
    public PolicyModel load(String path) {
        PolicyModel model = super.load(path);
        unload(
                model,
                model.environment(),
                path + " was saved with an environment, which is not loaded; call setEnvironment to use one");
        unload(
                model,
                model.reward(),
                path + " was saved with a reward, which is not loaded; call setReward to use one");
        return model.readFrom(HadoopSettings.storage(sc()), new Path(path));
    }

    private static void unload(PolicyModel model, Param<String> param, String warning) {
        if (!model.getOrDefault(param).isEmpty()) {
            InferenceHints.print(ScriptWarning.SAVED_CODE_NOT_LOADED.of(warning));
        }
        model.setDefault(param, "");
        model.clear(param);
    }
}
