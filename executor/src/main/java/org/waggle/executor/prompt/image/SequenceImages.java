package org.waggle.executor.prompt.image;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingSequence;

/** Carries a problem's image files to the lanes that score its sequences, as {@link TrainingSequence#attachments}. */
public final class SequenceImages {
    private static final String PREFIX = "prompt-image-";
    private static final String ANY_IMAGE = "image/*";

    private SequenceImages() {}

    /** Returns the attachments of a problem's sequences; empty for a problem of text. */
    public static Map<String, Attachment> attachments(Problem problem) {
        Map<String, Attachment> attachments = new TreeMap<>();
        for (byte[] image : ProblemImages.of(problem)) {
            attachments.put(
                    String.format(Locale.ROOT, "%s%04d", PREFIX, attachments.size()), new Attachment(ANY_IMAGE, image));
        }
        return attachments;
    }

    /** Returns the image files of sequences. Sequences that share an attachment yield it once. */
    public static List<byte[]> of(List<TrainingSequence> sequences) {
        return sequences.stream()
                .flatMap(sequence -> sequence.attachments().entrySet().stream())
                .filter(attachment -> attachment.getKey().startsWith(PREFIX))
                .map(attachment -> attachment.getValue().bytes())
                .distinct()
                .toList();
    }
}
