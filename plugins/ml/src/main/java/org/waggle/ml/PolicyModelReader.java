package org.waggle.ml;

import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;

/** Loads a {@link PolicyModel} with its weights, but without the params that could make it run code. */
final class PolicyModelReader extends ParamsReader<PolicyModel> {
    @Override
    public PolicyModel load(String path) {
        PolicyModel model = super.load(path);
        if (!model.getOrDefault(model.environment()).equals(PolicyModel.NONE)) {
            model.rememberEnvironment();
            unload(model, model.environment(), path, "an environment", "setEnvironment");
        }
        unload(model, model.reward(), path, "a reward", "setReward");
        return model.readFrom(HadoopSettings.storage(sc()), new Path(path), ModelBackup.onFailureAt(path));
    }

    /** Returns the folder of a saved stage's weights. */
    static String weights(Storage storage, Path stage) {
        Path nested = new Path(stage, PolicyModelWriter.FOLDER);
        return (storage.exists(nested) ? nested : stage).toString();
    }
}
