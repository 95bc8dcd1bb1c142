package org.waggle.common.swarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;

/**
 * Reads and validates the files that peers offer.
 *
 * @param history earlier draws, for detecting replays
 * @param nowMillis the receiver's time in epoch milliseconds
 */
record OfferReader(SwarmFiles folder, BatchValidator validator, PeerHistory history, long nowMillis) {
    /** Age after which an incomplete file is rejected instead of skipped. */
    private static final long UNFINISHED_MILLIS = 60_000;

    /**
     * Returns the first valid groups among the offers.
     *
     * @param offers in draw order
     * @param wanted maximum number of groups; the search also stops after more rejections than this
     */
    DrawResult readValid(List<Offer> offers, int wanted) {
        Scan scan = new Scan();
        for (Offer offer : offers) {
            if (scan.groups.size() == wanted || scan.refused.size() > wanted) {
                break;
            }
            scan.at(offer);
        }
        return new DrawResult(scan.groups, scan.refused, new DrawResult.Cost(0, 0, scan.files.size(), scan.bytes));
    }

    /** One pass over the offers, which reads each file once. */
    private final class Scan {
        private final Map<String, List<BatchValidator.CheckedGroup>> files = new HashMap<>();
        private final Map<String, String> signers = new HashMap<>();
        private final Set<Long> peerContents = new HashSet<>();
        private final List<DrawResult.Taken> groups = new ArrayList<>();
        private final List<DrawResult.Refused> refused = new ArrayList<>();
        private long bytes;

        void at(Offer offer) {
            if (!files.containsKey(offer.file())) {
                files.put(offer.file(), validated(offer));
            }
            List<BatchValidator.CheckedGroup> judged = files.getOrDefault(offer.file(), List.of());
            if (offer.index() < judged.size()) {
                take(offer, judged.get(offer.index()));
            }
        }

        private void take(Offer offer, BatchValidator.CheckedGroup judged) {
            String peer = signers.getOrDefault(offer.file(), "");
            DrawResult.Source source = new DrawResult.Source(
                    offer.file(), peer, offer.index(), judged.id(), GroupHash.contentBits(judged.group()));
            RejectedException refusal = judged.refusal();
            if (refusal == null && (history.knows(source) || !isFirst(source))) {
                refusal = new RejectedException(Rejection.REPLAY, "it duplicates a group that was already sampled");
            }
            if (refusal == null) {
                groups.add(new DrawResult.Taken(source, judged.group()));
            } else {
                refused.add(refused(offer, peer, offer.index(), refusal));
            }
        }

        /**
         * Records a group's peer and content hash, and returns whether this scan had not seen that pair before. This
         * also catches duplicate group ids, since equal ids imply equal content.
         */
        private boolean isFirst(DrawResult.Source source) {
            return peerContents.add(GroupHash.peerContentBits(source.peer(), source.content()));
        }

        private List<BatchValidator.CheckedGroup> validated(Offer offer) {
            try {
                Optional<byte[]> read = read(offer);
                return read.isEmpty() ? List.of() : validated(offer, read.get());
            } catch (RejectedException e) {
                refused.add(refused(offer, signers.getOrDefault(offer.file(), ""), PeerHistory.WHOLE_FILE, e));
                return List.of();
            }
        }

        private List<BatchValidator.CheckedGroup> validated(Offer offer, byte[] read) throws RejectedException {
            BatchFile file = BatchFile.open(read, validator.trust());
            signers.put(offer.file(), file.key().fingerprint());
            return validator.validate(file, offer.name(), nowMillis);
        }

        private Optional<byte[]> read(Offer offer) throws RejectedException {
            int max = validator.rules().limits().fileBytes();
            RejectedException.unless(
                    offer.bytes() <= max, Rejection.TOO_LARGE, "%d bytes (at most %d)".formatted(offer.bytes(), max));
            Optional<byte[]> read = folder.read(new Path(offer.file()), max + 1);
            bytes += read.map(found -> found.length).orElse(0);
            RejectedException.unless(
                    read.map(found -> found.length).orElse(0) <= max,
                    Rejection.TOO_LARGE,
                    "larger than its listed size");
            boolean isYoung = nowMillis - offer.name().createdMillis() < UNFINISHED_MILLIS;
            return read.filter(found -> !(isYoung && BatchFile.isUnfinished(found)));
        }

        private DrawResult.Refused refused(Offer offer, String peer, int index, RejectedException why) {
            return new DrawResult.Refused(offer.file(), peer, index, why.reason(), String.valueOf(why.getMessage()));
        }
    }
}
