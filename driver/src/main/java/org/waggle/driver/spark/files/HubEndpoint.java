package org.waggle.driver.spark.files;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.waggle.common.storage.Json;
import org.waggle.driver.spark.DriverEndpoint;
import org.waggle.executor.host.cuda.Pythons;
import org.waggle.executor.host.hub.CacheUse;
import org.waggle.executor.host.hub.ExecutorSnapshots;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.host.hub.ModelCache;
import org.waggle.executor.host.hub.SnapshotOffer;

/** Tells executors which Hub models the driver offers. Replies are text, because Spark's RPC has no Waggle classes. */
public final class HubEndpoint implements UnaryOperator<Object> {
    private static final DriverEndpoint<HubEndpoint> ENDPOINT = new DriverEndpoint<>("waggle-hub", 1, HubEndpoint::new);

    /** The request for the fingerprints of the models in use. */
    private static final String HELD = "held";

    private final Map<HubId, SnapshotOffer> offers = new ConcurrentHashMap<>();

    private HubEndpoint() {}

    /** Returns the driver's offers by pinned id, to which the caller may add. They end with the context. */
    static Map<HubId, SnapshotOffer> offers(SparkEnv driver) {
        return ENDPOINT.service(driver).offers;
    }

    /** Returns an executor's access to the offered models. */
    public static ExecutorSnapshots snapshots(SparkEnv executor) {
        return new ExecutorSnapshots(scratch(), HubEnvironment.current(), new Client(executor));
    }

    /**
     * Returns a folder in the one that a standalone worker or a YARN node keeps for all executors of the application,
     * and deletes after it. Elsewhere, an executor has only its working folder.
     */
    private static Path scratch() {
        Map<String, String> variables = System.getenv();
        String[] folders = variables.containsKey("CONTAINER_ID")
                ? variables.getOrDefault("LOCAL_DIRS", "").split(",", -1)
                : variables.getOrDefault("SPARK_EXECUTOR_DIRS", "").split(File.pathSeparator, -1);
        return Path.of(Stream.of(folders).sorted().findFirst().orElse(""))
                .toAbsolutePath()
                .resolve(ModelCache.FOLDER);
    }

    @Override
    public Object apply(Object request) {
        return request.equals(HELD)
                ? held()
                : offer(HubId.parse((String) request).orElseThrow());
    }

    private String held() {
        return offers.values().stream()
                .filter(offer -> CacheUse.isHeld(Path.of(offer.folder())))
                .map(SnapshotOffer::fingerprint)
                .collect(Collectors.joining("\n"));
    }

    /** Returns the offer for an id, or an empty text. An id without a commit hash must match exactly one offer. */
    private String offer(HubId id) {
        List<SnapshotOffer> matching = offers.entrySet().stream()
                .filter(offer -> id.isPinned()
                        ? offer.getKey().equals(id)
                        : offer.getKey().repository().equals(id.repository()))
                .map(Map.Entry::getValue)
                .toList();
        matching.forEach(offer -> CacheUse.note(Path.of(offer.folder())));
        return matching.size() == 1 ? Json.line(matching.get(0)) : "";
    }

    private record Client(SparkEnv executor) implements ExecutorSnapshots.Driver {
        @Override
        public Optional<SnapshotOffer> offer(HubId id) {
            return HubId.parse(id.toString())
                    .flatMap(valid -> ENDPOINT.ask(executor, valid.toString()))
                    .map(String.class::cast)
                    .filter(reply -> !reply.isEmpty())
                    .map(Client::parsed);
        }

        @Override
        public Set<String> held() {
            return ((String) ENDPOINT.connect(executor).apply(HELD)).lines().collect(Collectors.toSet());
        }

        private static SnapshotOffer parsed(String reply) {
            try {
                return Json.as(Json.parse(reply), SnapshotOffer.class);
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("Cannot parse the driver's description of a model", e);
            }
        }

        @Override
        public InputStream open(Path file) throws IOException {
            return new DriverFileSystem().open(new org.apache.hadoop.fs.Path(null, null, file.toString()), 0);
        }

        @Override
        public List<String> pythons() {
            return Pythons.all();
        }
    }
}
