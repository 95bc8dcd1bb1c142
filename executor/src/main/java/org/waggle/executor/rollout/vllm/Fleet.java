package org.waggle.executor.rollout.vllm;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The driver's manager of a run's vLLM servers, which hold one policy version at a time. Used by one thread at a time.
 */
public final class Fleet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    private final ModelSpec spec;
    private final Publications publications;
    private final int concurrency;
    private final List<FleetMember> members;
    private final ExecutorService pool;
    private List<Replica> replicas = List.of();
    private Optional<QuantizationProbe> quantization = Optional.empty();
    private OptionalLong loadedRevision = OptionalLong.empty();

    /** Creates the fleet without contacting any server. */
    public Fleet(RolloutsRecipe.Vllm settings, EngineRecipe engine, ModelSpec spec, Publications publications) {
        this.spec = spec;
        this.publications = publications;
        this.concurrency = Math.max(1, settings.concurrency() / engine.rolloutLanes());
        // vLLM multiplies 4-bit weights in bfloat16, and quantizes their scales too.
        Precision precision = spec.quantization() == Quantization.NONE ? engine.precision() : Precision.BFLOAT16;
        ProbeCheck check = ProbeCheck.of(settings.probeTolerance(), precision, spec.adapter());
        this.members = settings.urls().stream()
                .map(url -> new FleetMember(new VllmServer(url, settings), publications.prefix(), check))
                .toList();
        this.pool = Background.pool("waggle-publish", members.size());
    }

    /**
     * Returns a line about each server's model, and warns of those that are unusable. Changes nothing on the servers.
     */
    public static List<String> describe(RolloutsRecipe.Vllm settings, Log log) {
        // In parallel, since each server that is down takes a timeout.
        List<Description> all = settings.urls().parallelStream()
                .map(url -> describe(new VllmServer(url, settings)))
                .toList();
        all.stream()
                .filter(server -> !server.isUsable())
                .forEach(server -> log.warn(WarningKind.VLLM_UNAVAILABLE.of(server.text())));
        return all.stream().filter(Description::isUsable).map(Description::text).toList();
    }

    private record Description(String text, boolean isUsable) {}

    private static Description describe(VllmServer server) {
        try {
            VllmServer.Listing listing = server.list();
            return new Description(
                    "%s serves %s with a context length of %,d"
                            .formatted(server.url(), OneLine.of(listing.base()), listing.contextLength()),
                    true);
        } catch (RunException e) {
            return new Description(String.valueOf(e.getMessage()), false);
        }
    }

    /** Returns the policy versions that have been written to storage for the vLLM servers to load. */
    public Publications publications() {
        return publications;
    }

    /** Makes every later load of a policy version also verify that the server's base model is quantized. */
    public void require(QuantizationProbe probe) {
        quantization = Optional.of(probe);
    }

    /**
     * Loads and verifies a version on the servers, and unloads the run's other adapters. No sampling may be in flight.
     *
     * @throws RunException marked by {@link NoServerException} if no server passes
     */
    public void load(Publication publication) {
        loadedRevision = OptionalLong.empty();
        List<FleetMember> due = members.stream().filter(FleetMember::takeTurn).toList();
        replicas = loadOn(due, publication);
        if (replicas.isEmpty()) {
            replicas = loadOn(
                    members.stream().filter(member -> !due.contains(member)).toList(), publication);
        }
        if (replicas.isEmpty()) {
            throw NoServerException.of(
                    members.stream().map(FleetMember::failure).toList());
        }
        due.stream()
                .map(FleetMember::failure)
                .filter(failure -> !failure.isEmpty())
                .forEach(failure ->
                        LOG.warn("{}; continuing with {} of {} servers", failure, replicas.size(), members.size()));
    }

    /**
     * Loads the trainer's current weights between steps, as {@link #load} does, unless this revision is already loaded.
     *
     * @param revision a number that changes whenever the weights do
     * @param write publishes the current weights
     */
    public void loadCurrent(long revision, Supplier<Publication> write) {
        if (!loadedRevision.equals(OptionalLong.of(revision))) {
            publications.deleteUnused();
            load(write.get());
            loadedRevision = OptionalLong.of(revision);
        }
    }

    private List<Replica> loadOn(List<FleetMember> some, Publication publication) {
        String path = publications.folder(publication.name()).toUri().getPath();
        List<Future<Optional<Replica>>> loads = some.stream()
                .map(member -> pool.submit(() -> member.load(publication, path, spec, quantization)))
                .toList();
        return loads.stream().flatMap(load -> Background.await(load).stream()).toList();
    }

    /**
     * Runs work that samples from the loaded version. If all servers fail, reloads the version, which recovers
     * restarted servers, and retries the work once.
     */
    public <R> R sampling(Function<Deployment, R> work) {
        Publication publication = replicas.get(0).publication();
        try {
            return work.apply(new Deployment(replicas, publication.version(), concurrency));
        } catch (Exception e) {
            // Spark throws a checked exception that Scala doesn't declare.
            if (NoServerException.in(e).isEmpty()) {
                throw e;
            }
            load(publication);
            LOG.warn(
                    "Every vLLM server failed; sampling again after reloading policy version {}",
                    publication.version());
            return work.apply(new Deployment(replicas, publication.version(), concurrency));
        }
    }

    /** Removes this driver's adapters and files. Full weights stay loaded. */
    @Override
    public void close() {
        pool.shutdownNow();
        publications.delete();
        Set<String> names = publications.names();
        if (spec.adapter() instanceof Lora && !names.isEmpty()) {
            members.parallelStream().forEach(member -> member.unload(names::contains));
        }
    }
}
