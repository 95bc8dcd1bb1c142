package org.waggle.search.sampler;

import java.util.List;
import java.util.function.Function;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.SearchBatch;

/**
 * Constrained decoding to a fixed list of allowed outputs (labels). Each token is sampled from the policy's
 * distribution, restricted to the tokens that continue a label.
 */
@Doc("Constrains each completion to one of a list of labels, token by token.")
public record LabelSampler(
        @Doc(LabelTrie.LABELS) List<String> labels,
        @Default("{}") @Doc(GuidedSampler.SETTINGS) SamplingSettings settings)
        implements Sampler {
    public LabelSampler {
        LabelTrie.check(labels, settings);
        labels = List.copyOf(labels);
    }

    @Override
    public Sampler fittedTo(TextFormat text, Problem problem) {
        return new LabelSampler(labels, LabelTrie.fitted(labels, settings, text, problem));
    }

    @Override
    public void sample(Rollout rollout) {
        Function<Request, LabelTrie> tries = LabelTrie.of(labels, rollout.text(), settings.maxTokens());
        int[] ends = rollout.text().ends();
        new SearchBatch(rollout, settings).runForEachSample(1, (branches, sample) -> () -> {
            Branch branch = branches.get(0);
            if (branch.isFinished()) {
                branches.finish(sample, branch.completion());
                return;
            }
            LabelTrie trie = tries.apply(branches.request());
            branch.sample(
                    settings,
                    branches.seed(sample, 0),
                    () -> Bias.allowing(trie.next(branch.tokensFrom(0), ends)),
                    any -> false);
        });
    }
}
