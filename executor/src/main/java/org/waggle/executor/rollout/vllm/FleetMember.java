package org.waggle.executor.rollout.vllm;

import java.util.Optional;
import java.util.function.Predicate;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The driver's record of one vLLM server: the results of earlier weight checks, and when to retry the server after a
 * failure.
 */
final class FleetMember {
    private static final int LONGEST_PAUSE = 32;

    private final VllmServer server;
    private final String prefix;
    private ProbeCheck check;
    private String failure = "";
    private int nextPause;
    private int pause;

    /** Creates the record of a server, on which the names of this run's LoRA adapters begin with {@code prefix}. */
    FleetMember(VllmServer server, String prefix, ProbeCheck check) {
        this.server = server;
        this.prefix = prefix;
        this.check = check;
    }

    /**
     * Returns whether to try loading the next policy version on this server, and counts down the backoff after a
     * failure. The backoff keeps a hanging server from delaying every step.
     */
    boolean takeTurn() {
        pause--;
        return pause < 0;
    }

    /** Returns why the last load failed; empty if it succeeded. */
    String failure() {
        return failure;
    }

    /**
     * Loads and verifies a version, replacing this run's earlier versions, including any left by a killed driver.
     * Returns empty if that fails; {@link #failure} then has the reason.
     */
    Optional<Replica> load(
            Publication publication, String folder, ModelSpec spec, Optional<QuantizationProbe> quantization) {
        try {
            VllmServer.Listing listing = server.list();
            Replica installed =
                    new Replica(server, install(listing, publication.name(), folder, spec), publication, check);
            quantization.ifPresent(probe -> installed.requireQuantized(probe, listing.base(), spec.quantization()));
            Replica replica = installed.verified(spec);
            check = replica.check();
            failure = "";
            pause = 0;
            nextPause = 0;
            return Optional.of(replica);
        } catch (RunException e) {
            failure = String.valueOf(e.getMessage());
            pause = nextPause;
            nextPause = Math.min(LONGEST_PAUSE, 2 * nextPause + 1);
            return Optional.empty();
        }
    }

    private String install(VllmServer.Listing listing, String name, String folder, ModelSpec spec) {
        listing.adapters().stream()
                .filter(adapter -> adapter.startsWith(prefix) && !adapter.equals(name))
                .forEach(server::unloadAdapter);
        if (spec.adapter() instanceof Lora) {
            server.loadAdapter(name, folder);
            return name;
        }
        server.reloadWeights(folder);
        return listing.base();
    }

    /** Unloads adapters by name, if the server still responds. */
    void unload(Predicate<String> isOwn) {
        try {
            server.list().adapters().stream().filter(isOwn).forEach(server::unloadAdapter);
        } catch (RunException e) {
            failure = String.valueOf(e.getMessage());
        }
    }
}
