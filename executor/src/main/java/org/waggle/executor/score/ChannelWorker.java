package org.waggle.executor.score;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.Instruction;

/**
 * Calls the reward channels. A failure is reported with the channel's name and the completion, and never counts as a
 * score.
 *
 * @param rewards channels by name
 * @param timeoutSeconds time limit per channel and group
 * @param whenFailed how to handle a completion that a channel fails on
 * @param context the step, whose seed the channels' seeds are derived from
 * @param prompts the formats of the policies, whose system messages judges should see, [nodes]; none for given texts
 */
public record ChannelWorker(
        SortedMap<String, Reward> rewards,
        int timeoutSeconds,
        FailedReward whenFailed,
        StepContext context,
        List<PromptRecipe> prompts)
        implements Serializable {
    private static final int SHOWN = 40;

    /** Wraps the rewards that skip some rows of a mixed dataset; see {@link OwnRowsOnly}. */
    public ChannelWorker {
        rewards = OwnRowsOnly.wrap(rewards);
        prompts = List.copyOf(prompts);
    }

    /** Creates a worker for completions that answer their problems as those are. */
    public ChannelWorker(
            SortedMap<String, Reward> rewards, int timeoutSeconds, FailedReward whenFailed, StepContext context) {
        this(rewards, timeoutSeconds, whenFailed, context, List.of());
    }

    /** Returns a copy for the completions of policies with these formats, [nodes]. */
    public ChannelWorker forPolicies(List<PromptRecipe> formats) {
        return new ChannelWorker(rewards, timeoutSeconds, whenFailed, context, formats);
    }

    /** Returns a copy with other rewards. */
    public ChannelWorker with(Map<String, Reward> others) {
        return new ChannelWorker(new TreeMap<>(others), timeoutSeconds, whenFailed, context, prompts);
    }

    /** Returns a copy with the given optional columns: the dataset columns that only some problems have. */
    public ChannelWorker with(Set<String> optionalColumns) {
        return new ChannelWorker(rewards, timeoutSeconds, whenFailed, context.with(optionalColumns), prompts);
    }

    /** Returns a worker for the channels whose names match. */
    ChannelWorker only(Predicate<String> isWanted) {
        SortedMap<String, Reward> wanted = new TreeMap<>(rewards);
        wanted.keySet().removeIf(isWanted.negate());
        return with(wanted);
    }

    /** Scores a group with one channel. A failed episode counts as a failure of the reward, which never sees it. */
    ChannelScores judge(String name, Reward reward, Group group) {
        SortedMap<Integer, String> failures = new TreeMap<>();
        List<Integer> order = new ArrayList<>();
        for (int position = 0; position < group.size(); position++) {
            Completion completion = group.completions().get(position);
            String why = completion.extra().get(Completion.EPISODE_FAILURE);
            if (why == null) {
                order.add(position);
            } else {
                missing(new RunException(FailureKind.INPUT, why), group.with(List.of(completion)), position, failures);
            }
        }
        if (failures.isEmpty()) {
            return judgeAll(name, reward, group);
        }
        Scores scores = Scores.of();
        List<Integer> failed = List.copyOf(failures.keySet());
        if (!order.isEmpty()) {
            ChannelScores intact = judgeAll(
                    name,
                    reward,
                    group.with(order.stream().map(group.completions()::get).toList()));
            intact.failures().forEach((index, why) -> failures.put(order.get(index), why));
            scores = Objects.requireNonNull(intact.channels().get(name));
        }
        order.addAll(failed);
        scores = scores.followedBy(Scores.of(
                        failed.stream().mapToDouble(position -> Double.NaN).toArray()))
                .at(IntStream.range(0, group.size()).map(order::indexOf).toArray());
        return new ChannelScores(group, new TreeMap<>(Map.of(name, scores)), failures);
    }

    private ChannelScores judgeAll(String name, Reward reward, Group group) {
        SortedMap<Integer, String> failures = new TreeMap<>();
        StepContext own = context(group, context.seed().at("reward").at(name));
        Channel channel = new Channel(new Guarded<>("reward " + name, reward, timeoutSeconds), own);
        Scores scores = scores(channel, asAsked(group), failures);
        for (int index = 0; index < group.size(); index++) {
            if (scores.remarks().get(index).isFailure()) {
                Group one = group.with(List.of(group.completions().get(index)));
                String why = scores.remarks().get(index).failure();
                missing(channel.withContext(RunException.input("%s", why), one), one, index, failures);
            }
        }
        return new ChannelScores(group, new TreeMap<>(Map.of(name, scores)), failures);
    }

    private Group asAsked(Group group) {
        if (prompts.isEmpty()) {
            return group;
        }
        Problem asked =
                Instruction.noted(group.problem(), prompts.get(group.id().node()));
        return new Group(
                group.id(), asked, group.promptTokens(), group.policyVersion(), group.settings(), group.completions());
    }

    /**
     * Scores the whole group. On failure, retries each completion separately where possible, to find the failing ones.
     */
    private Scores scores(Channel channel, Group group, SortedMap<Integer, String> failures) {
        try {
            return channel.scores(group);
        } catch (RunException e) {
            if (group.size() > 1 && e.kind() == FailureKind.INPUT && channel.judgesAlone()) {
                return alone(channel, group, failures);
            }
            return missing(e, group, 0, failures);
        }
    }

    private Scores alone(Channel channel, Group group, SortedMap<Integer, String> failures) {
        Scores all = Scores.of();
        for (int index = 0; index < group.size(); index++) {
            Group one = group.with(List.of(group.completions().get(index)));
            Scores scores;
            try {
                scores = channel.scores(one);
            } catch (RunException e) {
                scores = missing(e, one, index, failures);
            }
            all = all.followedBy(scores);
        }
        return all;
    }

    /** Records a failure and returns NaN scores, or rethrows it if the run must stop. */
    private Scores missing(RunException failure, Group of, int from, SortedMap<Integer, String> failures) {
        if (whenFailed == FailedReward.STOP || failure.kind() != FailureKind.INPUT) {
            throw failure;
        }
        double[] nothing = new double[of.size()];
        for (int i = 0; i < nothing.length; i++) {
            nothing[i] = Double.NaN;
            failures.putIfAbsent(from + i, String.valueOf(failure.getMessage()));
        }
        return Scores.of(nothing);
    }

    /** Describes a group for messages, with an excerpt if it has only one completion. */
    static String about(Group group) {
        String about =
                "group %s, problem %s".formatted(group.id(), group.problem().id());
        return group.size() == 1 ? about + about(group.completions().get(0)) : about;
    }

    private static String about(Completion completion) {
        String text = completion.text().strip().replaceAll("\\s+", " ");
        String shown = text.length() <= SHOWN ? text : text.substring(0, SHOWN) + "…";
        return ", sample %d '%s'".formatted(completion.sample(), shown);
    }

    /** Returns the step context with a per-group seed derived from the component's seed. */
    StepContext context(Group group, Seed component) {
        return context.with(group.id().under(component));
    }

    /**
     * Returns the scores after checking that each completion has a finite one, or is marked as failed or not
     * applicable.
     */
    static Scores checked(Guarded<?> judge, Group group, Scores scores) {
        judge.check(
                scores.values().length == group.size(),
                scores.values().length + " scores for " + group.size() + " completions",
                "must be one for each",
                about(group));
        for (int i = 0; i < group.size(); i++) {
            judge.check(
                    Double.isFinite(scores.values()[i])
                            == (scores.applies(i) && !scores.remarks().get(i).isFailure()),
                    scores.values()[i],
                    "must be finite",
                    about(group.with(List.of(group.completions().get(i)))));
        }
        return scores;
    }

    private record Channel(Guarded<Reward> reward, StepContext context) {
        boolean judgesAlone() {
            return reward.component().judgesAlone();
        }

        Scores scores(Group group) {
            Function<Reward, Scores> invocation = it -> checked(reward, group, callReward(it, group));
            return reward.component().hasTimeLimit()
                    ? reward.call(about(group), invocation)
                    : reward.callWithoutTimeout(about(group), invocation);
        }

        /** Calls the reward, and adds its name and the group to its error messages. */
        private Scores callReward(Reward asked, Group group) {
            try {
                return asked.score(group, context);
            } catch (RunException e) {
                throw withContext(e, group);
            }
        }

        RunException withContext(RunException failure, Group of) {
            return failure.withSuffix(" (%s; %s)".formatted(reward.name(), about(of)));
        }
    }
}
