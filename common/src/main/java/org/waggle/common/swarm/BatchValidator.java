package org.waggle.common.swarm;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.waggle.common.arrow.SharedGroupCodec;
import org.waggle.common.data.Problem;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.data.Verdict;
import org.waggle.common.spi.Task;

/**
 * Validates a peer's batch files, as a pure function of content, file name and time.
 *
 * @param rules the recipe's swarm settings
 * @param trust the peers whose files are read
 * @param tasks the receiver's tasks by recipe name; several may share a name
 */
record BatchValidator(SwarmRules rules, Trust trust, Map<String, List<Task>> tasks) {
    private static final int MAX_NAME_BYTES = 256;
    private static final int MAX_VERIFIER_BYTES = 4096;

    BatchValidator {
        tasks = Map.copyOf(tasks);
    }

    /**
     * A group with its validation result.
     *
     * @param refusal why it was rejected; null if it is valid
     */
    record CheckedGroup(
            String id, SharedGroup group, @Nullable RejectedException refusal) {}

    /**
     * Decodes and validates a signed file.
     *
     * @param name its parsed file name
     * @param nowMillis the receiver's time in epoch milliseconds
     * @return its groups in order, each with its validation result
     * @throws RejectedException if the whole file is rejected, which counts against its signer's reputation
     */
    List<CheckedGroup> validate(BatchFile file, OfferName name, long nowMillis) throws RejectedException {
        BatchHeader header = file.parsedHeader();
        requireHeader(header, nowMillis);
        RejectedException.unless(
                header.name(file.key()).equals(name), Rejection.MISPLACED, "its name does not match its header");
        List<SharedGroup> groups =
                SharedGroupCodec.decodeForeign(file.payload(), rules.limits().groups());
        RejectedException.unless(
                groups.size() == header.groups().size(), Rejection.COUNTS, "it has %d groups".formatted(groups.size()));
        List<CheckedGroup> judged = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (int index = 0; index < groups.size(); index++) {
            SharedGroup group = groups.get(index);
            String id = GroupHash.id(file.key(), group);
            requireOwn(header, group, id.equals(header.groups().get(index)));
            judged.add(validateGroup(header.task(), id, group, ids.add(id)));
        }
        return judged;
    }

    private void requireHeader(BatchHeader header, long nowMillis) throws RejectedException {
        TextCheck.require(header.swarm(), MAX_NAME_BYTES);
        TextCheck.require(header.run(), MAX_NAME_BYTES);
        TextCheck.require(header.model(), MAX_NAME_BYTES);
        TextCheck.require(header.task(), MAX_NAME_BYTES);
        TextCheck.require(header.verifier(), MAX_VERIFIER_BYTES);
        RejectedException.unless(
                header.swarm().equals(rules.swarm()), Rejection.MISPLACED, "it belongs to another swarm");
        RejectedException.unless(
                header.node().matches(OfferName.NODE) && header.round() >= 1 && header.policyVersion() >= 0,
                Rejection.ENVELOPE,
                "invalid node, round or policy version");
        long age = Math.subtractExact(nowMillis, Math.max(0, header.createdMillis()));
        RejectedException.unless(
                age >= -1000L * rules.limits().clockSeconds() && age <= 1000L * rules.stalenessSeconds(),
                Rejection.CLOCK,
                "it was published %d ms ago".formatted(age));
        int groups = header.groups().size();
        RejectedException.unless(
                groups >= 1 && groups <= rules.limits().groups(),
                Rejection.COUNTS,
                "%d groups (at most %d)".formatted(groups, rules.limits().groups()));
        RejectedException.unless(tasks.containsKey(header.task()), Rejection.TASK, "task " + header.task());
    }

    private static void requireOwn(BatchHeader header, SharedGroup group, boolean hashed) throws RejectedException {
        RejectedException.unless(
                hashed
                        && group.sender().equals(header.node())
                        && group.round() == header.round()
                        && group.ordinal() >= 0
                        && group.policyVersion() == header.policyVersion(),
                Rejection.ENVELOPE,
                "the header does not match the groups");
    }

    private CheckedGroup validateGroup(String task, String id, SharedGroup group, boolean first) {
        try {
            RejectedException.unless(first, Rejection.REPLAY, "it is duplicated in the file");
            new TextCheck(rules.limits(), rules.needsLogp()).require(group);
            return new CheckedGroup(id, group.about(own(task, group.problem())), null);
        } catch (RejectedException e) {
            return new CheckedGroup(id, group, e);
        }
    }

    /**
     * Returns the receiver's own version of a peer's problem. Rejects the problem if it is in the held-out set of any
     * local task with the given name.
     */
    private Problem own(String task, Problem problem) throws RejectedException {
        Map<Rejection, Verdict.Refused> refused = new EnumMap<>(Rejection.class);
        Optional<Problem> sound = Optional.empty();
        for (Task one : tasks.getOrDefault(task, List.of())) {
            Verdict verdict = one.verdict(problem);
            if (verdict instanceof Verdict.Refused why) {
                refused.putIfAbsent(why.reason(), why);
            } else if (verdict instanceof Verdict.Sound ours) {
                sound = sound.or(() -> Optional.of(ours.own()));
            }
        }
        require(refused, Rejection.HELD_OUT, problem);
        if (sound.isPresent()) {
            return sound.get();
        }
        if (rules.unverifiable() == Unverifiable.ACCEPT && refused.containsKey(Rejection.UNVERIFIABLE)) {
            return problem;
        }
        require(refused, Rejection.UNVERIFIABLE, problem);
        require(refused, Rejection.WRONG, problem);
        throw new RejectedException(Rejection.TASK, "task " + task);
    }

    private static void require(Map<Rejection, Verdict.Refused> refused, Rejection reason, Problem problem)
            throws RejectedException {
        Verdict.Refused why = refused.get(reason);
        if (why != null) {
            throw new RejectedException(reason, "problem %s: %s".formatted(problem.id(), why.detail()));
        }
    }
}
