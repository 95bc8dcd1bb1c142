package own;

import org.waggle.common.data.Doc;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Batch;
import org.waggle.common.spi.StepContext;

@Doc("The reward, at tokens whose entropy is above a quantile of the batch.")
public record AboveEntropy(
        @Doc("The quantile.") double quantile,
        @Doc("The entropy; found by each step.") double threshold) implements AdvantageEstimator {
    @Override
    public AdvantageEstimator fittedTo(Batch batch, StepContext context) {
        return new AboveEntropy(quantile, batch.entropyQuantile(quantile));
    }

    @Override
    public float[][] estimate(ScoredGroup group) {
        float[][] advantages = new float[group.group().size()][];
        for (int i = 0; i < advantages.length; i++) {
            TokenTrace trace = group.group().completions().get(i).trace();
            advantages[i] = new float[trace.length()];
            for (int token = 0; token < trace.length(); token++) {
                advantages[i][token] = trace.entropy()[token] >= threshold ? (float) group.rewards()[i] : 0;
            }
        }
        return advantages;
    }
}
