package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDManager;
import org.waggle.common.data.SamplingSettings;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * Sampling settings converted to TorchScript arguments.
 *
 * @param temperature divides the logits; 1 for greedy decoding
 * @param greedy whether the most likely token is taken
 * @param filters [3]: top-k, 1 - top-p (-1 if disabled), min-p
 * @param filtered whether any of the three filters is enabled
 */
record TokenFilter(double temperature, boolean greedy, float[] filters, boolean filtered) {
    static TokenFilter of(SamplingSettings settings, int vocabulary) {
        boolean greedy = settings.temperature() == 0;
        int kept = settings.topK() == 0 ? vocabulary : Math.min(settings.topK(), vocabulary);
        float dropped = settings.topP() < 1 ? (float) (1 - settings.topP()) : -1;
        return new TokenFilter(
                greedy ? 1 : settings.temperature(),
                greedy,
                new float[] {kept, dropped, (float) settings.minP()},
                kept < vocabulary || dropped >= 0 || settings.minP() > 0);
    }

    void addTo(TorchArguments arguments, PtNDManager scope) {
        arguments
                .tensor(Tensors.floats(scope, filters, filters.length))
                .real(temperature)
                .flag(greedy)
                .flag(filtered);
    }
}
