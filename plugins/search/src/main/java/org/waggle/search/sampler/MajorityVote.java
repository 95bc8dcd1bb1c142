package org.waggle.search.sampler;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.executor.score.evaluator.AnswerPattern;

/**
 * Self-consistency (arXiv:2203.11171): of n independent candidates, the first with the most frequent answer. A
 * candidate without an answer does not vote; if none has one, the first is returned.
 */
@Doc("Samples n candidates for each completion, and returns one with the most frequent answer (self-consistency).")
public record MajorityVote(
        @Default("8") @Doc(N) int n,

        @Default("''") @Doc(AnswerPattern.DOC) String answer,

        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements ChoosingSampler {
    public MajorityVote {
        Check.that(n >= 1, "n", n, "must be >= 1");
        GuidedSampler.requireVariety(settings, n);
        AnswerPattern.check(answer);
    }

    @Override
    public int choose(Rollout rollout, int request, List<Completion> candidates) {
        List<Optional<String>> answers =
                AnswerPattern.answers(answer, rollout.requests().get(request).problem(), candidates);
        rollout.spent(request, "candidates_without_answer", (double)
                answers.stream().filter(Optional::isEmpty).count());
        Map<String, Long> votes = answers.stream()
                .flatMap(Optional::stream)
                .collect(Collectors.groupingBy(text -> text, Collectors.counting()));
        return Softmax.argmax(answers.stream()
                .mapToDouble(each -> each.map(votes::get).orElse(0L))
                .toArray());
    }
}
