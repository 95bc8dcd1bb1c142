package org.waggle.common.arrow;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.waggle.common.data.Problem;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.data.SharedGroup.SharedCompletion;
import org.waggle.common.data.StopReason;

/**
 * Encodes the groups that swarm nodes share as Arrow, one row per group. A completion's summed log-probability is
 * stored as NaN if the sender does not publish it.
 */
public final class SharedGroupCodec {
    private static final BatchSchema SCHEMA = new BatchSchema("shared groups", 1);
    private static final byte[] SCHEMA_BYTES =
            ForeignReader.schema(encode(List.of()).ipc());

    private SharedGroupCodec() {}

    /** Encodes a list of shared groups, which may be empty. */
    public static ArrowBatch encode(List<SharedGroup> groups) {
        try (BatchWriter<SharedGroup> writer = new BatchWriter<>(SCHEMA, groups)) {
            writer.texts("sender", SharedGroup::sender)
                    .ints("round", SharedGroup::round)
                    .ints("ordinal", SharedGroup::ordinal)
                    .longs("policy_version", SharedGroup::policyVersion)
                    .problems(SharedGroup::problem)
                    .textLists(
                            "completions",
                            group -> group.completions().stream()
                                    .map(SharedCompletion::text)
                                    .toList())
                    .textLists(
                            "stop_reasons",
                            group -> group.completions().stream()
                                    .map(each -> each.stop().name())
                                    .toList())
                    .floatLists("logp", SharedGroupCodec::logp);
            return writer.batch();
        }
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws org.waggle.common.failure.RunException if the schema's kind or version differs, or the bytes are corrupt
     */
    public static List<SharedGroup> decode(ArrowBatch batch) {
        return BatchReader.read(batch, SCHEMA, SharedGroupCodec::own);
    }

    /**
     * Decodes untrusted bytes in the format of {@link #encode}. The input's size bounds memory use, whatever its
     * headers claim.
     *
     * @param ipc bytes as returned by {@link ArrowBatch#ipc}
     * @param maxGroups maximum number of groups accepted
     * @throws RejectedException if the bytes are malformed or hold too many groups
     */
    public static List<SharedGroup> decodeForeign(byte[] ipc, int maxGroups) throws RejectedException {
        return ForeignReader.read(ipc, SCHEMA_BYTES, maxGroups, SharedGroupCodec::read);
    }

    private static List<SharedGroup> own(BatchReader columns) {
        try {
            return read(columns);
        } catch (RejectedException e) {
            throw new IllegalStateException("Only foreign batches are rejected", e);
        }
    }

    private static float[] logp(SharedGroup group) {
        float[] sums = new float[group.completions().size()];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = (float) group.completions().get(i).logp().orElse(Double.NaN);
        }
        return sums;
    }

    private static <E extends Exception> List<SharedGroup> read(Columns<E> reader) throws E, RejectedException {
        String[] senders = reader.texts("sender");
        int[] rounds = reader.ints("round");
        int[] ordinals = reader.ints("ordinal");
        long[] versions = reader.longs("policy_version");
        List<Problem> problems = reader.problems();
        List<List<String>> texts = reader.textLists("completions");
        List<List<String>> stops = reader.textLists("stop_reasons");
        float[][] logp = reader.floatLists("logp");
        List<SharedGroup> groups = new ArrayList<>();
        for (int row = 0; row < reader.rows(); row++) {
            requireEqual(texts.get(row).size(), stops.get(row).size(), logp[row].length);
            groups.add(new SharedGroup(
                    senders[row],
                    rounds[row],
                    ordinals[row],
                    versions[row],
                    problems.get(row),
                    completions(texts.get(row), stops.get(row), logp[row])));
        }
        return groups;
    }

    private static void requireEqual(int texts, int stops, int sums) throws RejectedException {
        RejectedException.unless(
                texts == stops && texts == sums,
                Rejection.SCHEMA,
                "%d completions have %d stop reasons and %d log-probabilities".formatted(texts, stops, sums));
    }

    private static List<SharedCompletion> completions(List<String> texts, List<String> stops, float[] logp) {
        List<SharedCompletion> completions = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            completions.add(new SharedCompletion(
                    texts.get(i),
                    StopReason.valueOf(stops.get(i)),
                    Float.isNaN(logp[i]) ? OptionalDouble.empty() : OptionalDouble.of(logp[i])));
        }
        return completions;
    }
}
