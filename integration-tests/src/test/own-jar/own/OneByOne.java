package own;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Origin;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;

@Doc("Draws one completion after the other.")
public record OneByOne(@Doc("How tokens are drawn.") SamplingSettings settings) implements Sampler {
    @Override
    public void sample(Rollout rollout) {
        for (int i = 0; i < rollout.requests().size(); i++) {
            Request request = rollout.requests().get(i);
            for (int j = 0; j < request.samples(); j++) {
                rollout.finished(i, completion(rollout.policy(), request, request.firstSample() + j));
            }
        }
    }

    private Completion completion(DecodingSession policy, Request request, int sample) {
        int[] tokens = new int[settings.maxTokens()];
        float[] sampled = new float[tokens.length];
        float[] logp = new float[tokens.length];
        float[] entropy = new float[tokens.length];
        int length = 0;
        boolean ended = false;
        try (DecodingSession.Prefix prefix = policy.prefill(List.of(request.prompt()))) {
            policy.seat(prefix, new int[] {0}, new int[] {0});
            Seed seed = request.seed().at(sample);
            while (length < tokens.length && !ended) {
                DecodingSession.Draw draw = policy.step(
                        new int[] {0}, new float[] {(float) seed.at(length).uniform()}, settings);
                tokens[length] = draw.tokens()[0];
                sampled[length] = draw.logpSampled()[0];
                logp[length] = draw.logpPolicy()[0];
                entropy[length] = draw.entropy()[0];
                ended = policy.ends(tokens[length]);
                length++;
            }
        }
        int[] drawn = Arrays.copyOf(tokens, length);
        return new Completion(
                sample,
                drawn,
                policy.text(drawn),
                TokenTrace.sampled(
                        Arrays.copyOf(sampled, length), Arrays.copyOf(logp, length), Arrays.copyOf(entropy, length)),
                ended ? StopReason.END_OF_SEQUENCE : StopReason.LENGTH,
                Origin.PROMPT,
                Map.of());
    }
}
