package org.waggle.common.arrow;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;

/**
 * Encodes training items as Arrow, one row per sequence. Every row has its item's sequence count in column
 * {@code sequences}. Items of one group are adjacent, so a prompt or an attachment, such as the prompt's image, that
 * equals the previous row's is omitted.
 */
public final class TrainingItemCodec {
    private static final BatchSchema SCHEMA = new BatchSchema("training items", 5);
    private static final int[] SAME_PROMPT = {};
    private static final Attachment SAME_ATTACHMENT = new Attachment("application/x.waggle.repeated", new byte[0]);
    private static final TrainingSequence NO_SEQUENCE =
            new TrainingSequence(SAME_PROMPT, new int[0], new float[0], new float[0], new boolean[0]);

    private TrainingItemCodec() {}

    private record Row(
            TrainingItem item,
            int sample,
            TrainingSequence sequence,
            int[] prompt,
            Map<String, Attachment> attachments) {}

    /** Encodes a list of items, which may be empty. Each must have as many samples as sequences. */
    public static ArrowBatch encode(List<TrainingItem> items) {
        try (BatchWriter<Row> writer = new BatchWriter<>(SCHEMA, rows(items))) {
            return writer.ints("step", row -> row.item().group().step())
                    .ints("node", row -> row.item().group().node())
                    .ints("ordinal", row -> row.item().group().ordinal())
                    .ints("sequences", row -> row.item().sequences().size())
                    .doubles("weight", row -> row.item().weight())
                    .doubles("label", row -> row.item().label())
                    .doubles("margin", row -> row.item().margin())
                    .ints("sample", Row::sample)
                    .intLists("prompt_tokens", Row::prompt)
                    .intLists("tokens", row -> row.sequence().tokens())
                    .floatLists("old_logp", row -> row.sequence().oldLogp())
                    .floatLists("advantage", row -> row.sequence().advantage())
                    .bitLists("trained", row -> row.sequence().trained())
                    .floatLists("old_values", row -> row.sequence().critic().old())
                    .floatLists("returns", row -> row.sequence().critic().returns())
                    .attachments(Row::attachments)
                    .batch();
        }
    }

    /**
     * Decodes the output of {@link #encode}. Consecutive equal prompts or attachments share one array.
     *
     * @throws org.waggle.common.failure.RunException if the schema's kind or version differs, or the bytes are corrupt
     */
    public static List<TrainingItem> decode(ArrowBatch batch) {
        return BatchReader.read(batch, SCHEMA, TrainingItemCodec::read);
    }

    private static List<Row> rows(List<TrainingItem> items) {
        List<Row> rows = new ArrayList<>();
        TrainingSequence last = NO_SEQUENCE;
        for (TrainingItem item : items) {
            if (item.sequences().isEmpty()) {
                rows.add(new Row(item, -1, NO_SEQUENCE, SAME_PROMPT, Map.of()));
            }
            for (int index = 0; index < item.sequences().size(); index++) {
                TrainingSequence sequence = item.sequences().get(index);
                int[] prompt = sequence.promptTokens();
                rows.add(new Row(
                        item,
                        item.samples()[index],
                        sequence,
                        Arrays.equals(prompt, last.promptTokens()) ? SAME_PROMPT : prompt,
                        withoutRepeats(sequence.attachments(), last.attachments())));
                last = sequence;
            }
        }
        return rows;
    }

    private static Map<String, Attachment> withoutRepeats(Map<String, Attachment> own, Map<String, Attachment> last) {
        Map<String, Attachment> stored = new TreeMap<>(own);
        stored.replaceAll((name, attachment) -> {
            Attachment previous = last.get(name);
            boolean repeats = previous != null
                    && previous.mediaType().equals(attachment.mediaType())
                    && Arrays.equals(previous.bytes(), attachment.bytes());
            return repeats ? SAME_ATTACHMENT : attachment;
        });
        return stored;
    }

    /** Restores repeated attachments. {@code latest} holds the last stored one of each name, and is updated. */
    private static Map<String, Attachment> withRepeats(Map<String, Attachment> stored, Map<String, Attachment> latest) {
        Map<String, Attachment> own = new TreeMap<>(stored);
        own.replaceAll((name, attachment) -> latest.merge(
                name, attachment, (last, next) -> next.mediaType().equals(SAME_ATTACHMENT.mediaType()) ? last : next));
        return own.isEmpty() ? Map.of() : own;
    }

    private static List<TrainingItem> read(BatchReader reader) {
        List<GroupId> ids = GroupColumns.ids(reader);
        int[] sizes = reader.ints("sequences");
        double[] weights = reader.doubles("weight");
        double[] labels = reader.doubles("label");
        double[] margins = reader.doubles("margin");
        int[] samples = reader.ints("sample");
        List<TrainingSequence> sequences = sequences(reader);
        List<TrainingItem> items = new ArrayList<>();
        for (int row = 0; row < reader.rows(); row += Math.max(1, sizes[row])) {
            int end = row + sizes[row];
            items.add(new TrainingItem(
                    ids.get(row),
                    Arrays.copyOfRange(samples, row, end),
                    sequences.subList(row, end),
                    weights[row],
                    labels[row],
                    margins[row]));
        }
        return items;
    }

    private static List<TrainingSequence> sequences(BatchReader reader) {
        int[][] prompts = reader.intLists("prompt_tokens");
        int[][] tokens = reader.intLists("tokens");
        float[][] oldLogp = reader.floatLists("old_logp");
        float[][] advantages = reader.floatLists("advantage");
        boolean[][] trained = reader.bitLists("trained");
        float[][] oldValues = reader.floatLists("old_values");
        float[][] returns = reader.floatLists("returns");
        List<Map<String, Attachment>> attachments = reader.attachments();
        List<TrainingSequence> sequences = new ArrayList<>(reader.rows());
        int[] prompt = SAME_PROMPT;
        Map<String, Attachment> latest = new TreeMap<>();
        for (int row = 0; row < reader.rows(); row++) {
            prompt = prompts[row].length == 0 ? prompt : prompts[row];
            sequences.add(new TrainingSequence(
                    prompt,
                    tokens[row],
                    oldLogp[row],
                    advantages[row],
                    trained[row],
                    new ValueTargets(oldValues[row], returns[row]),
                    withRepeats(attachments.get(row), latest)));
        }
        return sequences;
    }
}
