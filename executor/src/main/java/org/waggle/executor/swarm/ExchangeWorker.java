package org.waggle.executor.swarm;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Draw;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.score.ScoreWorker;

/**
 * Examines the groups offered to a swarm node one by one, until it has selected enough. The node scores them itself;
 * senders share no rewards.
 *
 * @param scorer scores groups with the node's own rewards
 * @param draw the rule that selects groups
 * @param external number of groups wanted
 * @param settings the node's sampling settings
 * @param lengthFactor maximum length of an external completion, as a multiple of the node's {@code maxTokens}
 * @param first id of the first external group; the others get the following ordinals
 */
public record ExchangeWorker(
        ScoreWorker scorer,
        Guarded<Draw> draw,
        int external,
        SamplingSettings settings,
        double lengthFactor,
        GroupId first)
        implements Serializable {
    /**
     * The result of examining the offered groups.
     *
     * @param taken scored groups to train on, still without the node's log-probabilities
     * @param places their indices among the offers
     * @param examined number of groups examined
     * @param rejected why each unusable group was rejected, by index
     */
    public record Examined(
            List<ScoredGroup> taken, List<Integer> places, int examined, SortedMap<Integer, Rejection> rejected) {}

    /** Scores the offered groups in order and selects those to train on. */
    public Examined examine(ModelSpec model, List<SharedGroup> offers) {
        Prompts prompts = TokenizerCache.prompts(model);
        ReceivedGroup arriving = new ReceivedGroup(model, settings, lengthFactor);
        SortedMap<Integer, Rejection> rejected = new TreeMap<>();
        List<ScoredGroup> scored = new ArrayList<>();
        int examined = 0;
        while (examined < offers.size() && !hasEnough(scored)) {
            GroupId id = new GroupId(first.step(), first.node(), first.ordinal() + examined);
            try {
                scored.add(scoreGroup(arriving.group(prompts, id, offers.get(examined))));
            } catch (RejectedException e) {
                rejected.put(examined, e.reason());
            }
            examined++;
        }
        List<ScoredGroup> taken = taken(scored);
        return new Examined(taken, indices(taken), examined, rejected);
    }

    /**
     * Scores a group. A reward that fails on a peer's text rejects the group rather than ending the run, however local
     * failures are handled.
     */
    private ScoredGroup scoreGroup(Group group) throws RejectedException {
        try {
            return scorer.score(group);
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            throw new RejectedException(Rejection.UNJUDGED, String.valueOf(e.getMessage()));
        }
    }

    private List<Integer> indices(List<ScoredGroup> taken) {
        return taken.stream()
                .map(group -> group.group().id().ordinal() - first.ordinal())
                .toList();
    }

    private boolean hasEnough(List<ScoredGroup> scored) {
        return !draw.component().looksAtAll() && taken(scored).size() >= external;
    }

    private List<ScoredGroup> taken(List<ScoredGroup> scored) {
        List<GroupSummary> summaries = scored.stream()
                .map(ScoredGroup::summary)
                .filter(summary -> !summary.samples().isEmpty())
                .toList();
        List<GroupSummary> taken = draw.callWithoutTimeout("groups from peers", it -> it.taken(summaries, external));
        Set<GroupId> ids = new HashSet<>();
        taken.forEach(summary -> ids.add(summary.id()));
        draw.check(
                ids.size() == taken.size() && taken.size() <= external && summaries.containsAll(taken),
                ids,
                "must be at most %d of those examined".formatted(external),
                "groups from peers");
        return scored.stream().filter(group -> ids.contains(group.group().id())).toList();
    }
}
