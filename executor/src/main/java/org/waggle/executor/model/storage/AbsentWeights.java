package org.waggle.executor.model.storage;

import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * Stands for the weights of a Hub model that is planned before they are downloaded.
 *
 * @param file where they will be
 * @param packed the 4-bit format that they are stored in, or NONE
 */
public record AbsentWeights(String file, Quantization packed) implements InitialWeights {
    @Override
    public float[] read(long from, int length) {
        throw RunException.input("Cannot read %s: it has not been downloaded yet", file);
    }
}
