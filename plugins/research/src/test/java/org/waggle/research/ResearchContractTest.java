package org.waggle.research;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.waggle.common.data.Problem;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.contract.AdvantageContract;
import org.waggle.executor.contract.AllocatorContract;
import org.waggle.executor.contract.ComposerContract;
import org.waggle.executor.contract.EvaluatorContract;
import org.waggle.executor.contract.ObjectiveContract;
import org.waggle.executor.contract.PluginContract;
import org.waggle.executor.contract.RewardContract;
import org.waggle.executor.contract.SelectorContract;
import org.waggle.executor.contract.TaskContract;
import org.waggle.executor.learn.advantage.LeaveOneOut;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.BradleyTerry;
import org.waggle.executor.learn.objective.Raft;
import org.waggle.executor.learn.selector.All;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.research.advantage.ExponentialReward;
import org.waggle.research.advantage.InformativeTokens;
import org.waggle.research.advantage.SignWeighted;
import org.waggle.research.allocator.AdaptiveSampling;
import org.waggle.research.allocator.GradientVariance;
import org.waggle.research.composer.CosineLength;
import org.waggle.research.composer.DirectionalSum;
import org.waggle.research.composer.Par;
import org.waggle.research.evaluator.BestOfMajority;
import org.waggle.research.evaluator.ContaminationAudit;
import org.waggle.research.judge.ContrastiveRubrics;
import org.waggle.research.judge.Critiques;
import org.waggle.research.judge.Judgements;
import org.waggle.research.judge.MetaVotes;
import org.waggle.research.judge.ProcessJudge;
import org.waggle.research.judge.VerdictReward;
import org.waggle.research.objective.AdaptiveEntropyBonus;
import org.waggle.research.objective.Contrastive;
import org.waggle.research.objective.EntropySft;
import org.waggle.research.objective.MetaRm;
import org.waggle.research.objective.Redi;
import org.waggle.research.objective.Selm;
import org.waggle.research.reward.OfReference;
import org.waggle.research.reward.PosteriorReward;
import org.waggle.research.reward.SingleAnswer;
import org.waggle.research.selector.AdvantageVariance;
import org.waggle.research.selector.ChannelWeight;
import org.waggle.research.selector.Luce;
import org.waggle.research.selector.MaxVariance;
import org.waggle.research.selector.PolicyFiltration;
import org.waggle.research.selector.RejectionSampling;
import org.waggle.research.task.DirectedTask;
import org.waggle.research.task.RandomCalculation;

/** Runs each extension point's contract on the components of this module. */
class ResearchContractTest extends PluginContract {
    private static final WeightedSum SUM = new WeightedSum(Map.of(Examples.CHANNEL, 0.5, "other", -2.0));
    private static final VerdictReward VERDICT = new VerdictReward(new VerdictForm.YesNo(), UnfinishedReasoning.ZERO);

    /** A new component is added here, and then runs all contracts of its extension point. */
    private static final List<Component> EXAMPLES = List.of(
            new RandomCalculation(1, 2, "{expression}=", 100),
            new RandomCalculation(20, 4, "{expression}=", 100),
            new DirectedTask(
                    new Addition(0, 9, 18, "{a}+{b}=", 20, 0),
                    List.of(Examples.CHANNEL, "other"),
                    -45,
                    45,
                    "{direction}: {prompt}"),
            new SingleAnswer(UnfinishedReasoning.ZERO),
            new OfReference(new ExactMatch(false, UnfinishedReasoning.ZERO, false), "answer"),
            new DirectionalSum(),
            new CosineLength(0.2, -2, SUM, List.of()),
            new Par(Examples.CHANNEL, List.of("other"), 1, SUM),
            new AdaptiveSampling(2, 2, 8, 4, 0.7),
            new GradientVariance(2, 2, false, 1e-3, 2, 0),
            new ChannelWeight(Examples.CHANNEL, new All()),
            new MaxVariance(2),
            new PolicyFiltration(PolicyFiltration.Filter.BEST_AND_WORST, 2, 2),
            new PolicyFiltration(PolicyFiltration.Filter.POWER, 5, 2),
            new RejectionSampling(0.5, 8),
            new AdvantageVariance(0.25, 0.75),
            new SignWeighted(0.1, 1, 0.5, List.of()),
            new InformativeTokens(0.2, 0.8, new LeaveOneOut(0)),
            new AdaptiveEntropyBonus(new Raft(Aggregation.TOKEN_MEAN), 10, 0.8, Aggregation.SEQUENCE_MEAN),
            new EntropySft(0.2, 1),
            new Contrastive(new BradleyTerry(), 0.5, 0.5, 0.05),
            new MetaRm(new BradleyTerry(), 0.1),
            new Redi(0.8, -20),
            new Selm(0.05, 0.5),
            new ExponentialReward(0.5, 20),
            new Luce(1),
            new BestOfMajority(
                    4, 4, List.of(1, 2), 0.5, Examples.CHANNEL, Examples.CHANNEL, 1, "[0-9]+", Examples.SAMPLING),
            new ContaminationAudit(4, 0.6, Examples.CHANNEL, 1, 8, List.of()),
            VERDICT);

    /** These depend on a model, so their behavior has tests of its own. */
    private static final List<Component> WITH_MODELS = List.of(
            new Judgements(judge("votes: 1"), new Addition(0, 9, 18, "{a}+{b}=", 20, 0), 0.1),
            new Critiques(judge("votes: 1"), 3, true, true),
            new ContrastiveRubrics(judge("compares: true, criteria: true"), 3, ""),
            new MetaVotes(judge("votes: 4"), new ExactMatch(false, UnfinishedReasoning.ZERO, false), 0.5),
            new ProcessJudge(judge("separator: ';'"), 0.4),
            new PosteriorReward(
                    Specs.reward("{type: model, model: m}"),
                    new ExactMatch(false, UnfinishedReasoning.ZERO, false),
                    0.5,
                    0.1));

    private static Reward judge(String keys) {
        return Specs.reward("{type: judge, model: m, question: 'Right?', %s}".formatted(keys));
    }

    ResearchContractTest() {
        super(new ResearchPlugin(), EXAMPLES);
    }

    @Override
    protected List<Component> components() {
        return Stream.concat(EXAMPLES.stream(), WITH_MODELS.stream()).toList();
    }

    @Nested
    class Tasks extends TaskContract {
        @Override
        protected Stream<Task> tasks() {
            return of(Task.class);
        }
    }

    @Nested
    class Rewards extends RewardContract {
        @Override
        protected Stream<Reward> rewards() {
            return of(Reward.class);
        }

        @Override
        protected Stream<Reward> comparing() {
            return Stream.of(VERDICT);
        }

        @Override
        protected Problem problem() {
            return new Problem("1+1", "Is 1+1=2?", right(), Map.of());
        }

        @Override
        protected String right() {
            return "yes";
        }
    }

    @Nested
    class Estimators extends AdvantageContract {
        @Override
        protected Stream<AdvantageEstimator> estimators() {
            return of(AdvantageEstimator.class);
        }
    }

    @Nested
    class Allocators extends AllocatorContract {
        @Override
        protected Stream<Allocator> allocators() {
            return of(Allocator.class);
        }
    }

    @Nested
    class Composers extends ComposerContract {
        @Override
        protected Stream<Composer> composers() {
            return of(Composer.class);
        }

        @Override
        protected Problem problem() {
            return new Problem("1+1", "1+1=", "2", Map.of(DirectionalSum.column(Examples.CHANNEL), "0.6"));
        }
    }

    @Nested
    class Evaluators extends EvaluatorContract {
        @Override
        protected Stream<Evaluator> evaluators() {
            return of(Evaluator.class);
        }
    }

    @Nested
    class Objectives extends ObjectiveContract {
        @Override
        protected Stream<Objective> objectives() {
            return of(Objective.class);
        }
    }

    @Nested
    class Selectors extends SelectorContract {
        @Override
        protected Stream<Selector> selectors() {
            return of(Selector.class);
        }
    }
}
