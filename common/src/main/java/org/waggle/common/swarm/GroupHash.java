package org.waggle.common.swarm;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.data.SharedGroup.SharedCompletion;

/** Hashes that identify a shared group. Each string of its content is length-prefixed. */
final class GroupHash {
    private GroupHash() {}

    /** Returns the group's id: the hexadecimal SHA-256 of its signer's key, round, index in the round and content. */
    static String id(PeerKey key, SharedGroup group) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(key.bytes());
        out.writeInt(group.round());
        out.writeInt(group.ordinal());
        out.write(content(group));
        return DigestUtils.sha256Hex(out.toByteArray());
    }

    /** The first 64 bits of an id. */
    static long bits(String id) {
        return bits(HexFormat.of().parseHex(id));
    }

    static long bits(byte[] hash) {
        return ByteBuffer.wrap(hash).getLong();
    }

    /** 64-bit hash of the group's content, without its sender. */
    static long contentBits(SharedGroup group) {
        return bits(DigestUtils.sha256(content(group)));
    }

    /** Returns a 64-bit hash of a peer and a content hash. */
    static long peerContentBits(String peer, long content) {
        return bits(DigestUtils.sha256(peer + "#" + content));
    }

    private static byte[] content(SharedGroup group) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        Problem problem = group.problem();
        text(out, problem.id());
        text(out, problem.prompt());
        text(out, problem.chat().json());
        text(out, problem.answer());
        out.writeInt(problem.extra().size());
        for (Map.Entry<String, String> entry : problem.extra().entrySet()) {
            text(out, entry.getKey());
            text(out, entry.getValue());
        }
        out.writeInt(group.completions().size());
        for (SharedCompletion completion : group.completions()) {
            text(out, completion.text());
            text(out, completion.stop().name());
            // float32, as in the Arrow column.
            out.writeFloat((float) completion.logp().orElse(Double.NaN));
        }
        return out.toByteArray();
    }

    private static void text(ByteArrayDataOutput out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
