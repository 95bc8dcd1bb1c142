package org.waggle.common.swarm;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.SharedGroupCodec;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;

/**
 * A log of the groups that one node published and drew from peers in each round. {@code NODE.jsonl} has the entries,
 * and {@code NODE/step-000012.arrow} the drawn groups. It is not truncated on resume, so a repeated round draws the
 * same groups.
 */
final class DrawRecord implements AutoCloseable {
    private final Storage storage;
    private final Path folder;
    private final String node;
    private final TreeMap<Integer, Line> drawn = new TreeMap<>();
    private final TreeMap<Integer, OfferName> published = new TreeMap<>();
    private final Optional<JsonLinesLog> log;

    private DrawRecord(Storage storage, Path folder, String node, Optional<JsonLinesLog> log) {
        this.storage = storage;
        this.folder = folder;
        this.node = node;
        this.log = log;
        JsonLinesLog.lines(storage, lines(folder, node)).forEach(line -> remember(parsed(line)));
    }

    /**
     * A log entry for either a publication or a draw.
     *
     * @param step the round
     * @param published the published file; empty for a draw
     * @param drawn the draw's receipt; empty for a publication
     */
    record Line(int step, String published, DrawResult.Receipt drawn) {}

    /** Opens a run's log for appending, creating it if necessary. */
    static DrawRecord open(Storage storage, Path folder, String node) {
        storage.makeFolder(new Path(folder, node));
        return new DrawRecord(
                storage,
                folder,
                node,
                Optional.of(JsonLinesLog.resume(storage, lines(folder, node), Integer.MAX_VALUE)));
    }

    /**
     * Opens another run's log for replay.
     *
     * @throws RunException if it does not exist
     */
    static DrawRecord read(Storage storage, Path folder, String node) {
        if (!storage.exists(lines(folder, node))) {
            throw RunException.input("Cannot replay %s: it has no record of node %s", Storage.shown(folder), node);
        }
        return new DrawRecord(storage, folder, node, Optional.empty());
    }

    private static Path lines(Path folder, String node) {
        return new Path(folder, node + ".jsonl");
    }

    /** Loads the peer groups that the node drew in a round; empty if that round's draw is not recorded. */
    Optional<DrawResult> drawn(int round) {
        return Optional.ofNullable(drawn.get(round)).map(Line::drawn).map(receipt -> {
            int count = receipt.taken().size();
            List<SharedGroup> groups =
                    count == 0 ? List.of() : SharedGroupCodec.decode(new ArrowBatch(storage.read(texts(round)), count));
            List<DrawResult.Taken> taken = IntStream.range(0, count)
                    .mapToObj(at -> new DrawResult.Taken(receipt.taken().get(at), groups.get(at)))
                    .toList();
            return new DrawResult(taken, receipt.refused(), receipt.cost());
        });
    }

    /** Returns whether the log records which peer groups were drawn in a round. */
    boolean isDrawn(int round) {
        return drawn.containsKey(round);
    }

    /** Records a draw whose groups are already stored, and forgets earlier ones, which only a new start repeats. */
    void addDrawn(int round, DrawResult.Receipt receipt) {
        add(new Line(round, "", receipt));
        drawn.headMap(round).clear();
    }

    /** Returns the summary of each round's draw from peers, up to and including round {@code last}. */
    SortedMap<Integer, DrawResult.Receipt> receipts(int last) {
        return new TreeMap<>(Maps.transformValues(drawn.headMap(last, true), line -> line.drawn()));
    }

    /** Returns the file that stores a round's drawn groups. */
    Path texts(int round) {
        return new Path(new Path(folder, node), "step-%06d.arrow".formatted(round));
    }

    /** Returns the name of a round's published file. The process may have been killed before writing it. */
    Optional<OfferName> published(int round) {
        return Optional.ofNullable(published.get(round));
    }

    /** Records a file before it is written, so that the node recognizes it even after a crash. */
    void addPublished(int round, Path file) {
        add(new Line(round, file.toString(), DrawResult.NONE.receipt(DrawResult.Use.all(0, 0))));
    }

    /**
     * Returns whether the log shows that this node published a file. The signing key cannot decide this, because jobs
     * may share a key and a run's key may change.
     */
    boolean hasPublished(OfferName file) {
        return file.equals(published.get(file.round()));
    }

    /** All files that were published, in the order of their rounds. */
    List<OfferName> published() {
        return List.copyOf(published.values());
    }

    @Override
    public void close() {
        log.ifPresent(JsonLinesLog::close);
    }

    private void add(Line line) {
        log.ifPresent(open -> open.append(Json.line(line)));
        remember(line);
    }

    private void remember(Line line) {
        if (line.published().isEmpty()) {
            drawn.put(line.step(), line);
        } else {
            OfferName.parse(new Path(line.published()).getName()).ifPresent(name -> published.put(line.step(), name));
        }
    }

    private Line parsed(String line) {
        try {
            return SwarmJson.own(line.getBytes(StandardCharsets.UTF_8), Line.class);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: a line is corrupt", Storage.shown(lines(folder, node)));
        }
    }
}
