package org.waggle.common.data;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;

/**
 * Bytes that travel with a completion or a training sequence. Only the component that needs them decodes them.
 *
 * @param mediaType such as {@code image/png}
 * @param bytes owned, and never changed
 */
public record Attachment(String mediaType, byte[] bytes) {
    /** The media type of a language model's completions. They have no {@link #OUTPUT} attachment. */
    public static final String TEXT = "text/plain";

    /** Name of the attachment that is the model's output: rewards score it, and the run stores it. */
    public static final String OUTPUT = "output";

    /** Returns an attachment of float32 values, which {@link #floats} decodes. */
    public static Attachment of(float[] values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Float.BYTES);
        bytes.asFloatBuffer().put(values);
        return new Attachment("application/octet-stream", bytes.array());
    }

    /** Returns the values of an attachment that {@link #of} made. */
    public float[] floats() {
        float[] values = new float[bytes.length / Float.BYTES];
        ByteBuffer.wrap(bytes).asFloatBuffer().get(values);
        return values;
    }

    /** Returns this attachment as a {@code data:} URI (RFC 2397). */
    public String uri() {
        return "data:%s;base64,%s".formatted(mediaType, Base64.getEncoder().encodeToString(bytes));
    }

    /** Returns the total size of the attachments in bytes. */
    public static long size(Map<String, Attachment> attachments) {
        return attachments.values().stream()
                .mapToLong(each -> each.bytes.length)
                .sum();
    }
}
