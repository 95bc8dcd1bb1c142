package org.waggle.driver.train.swarm;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Draw;
import org.waggle.common.spi.Resource;
import org.waggle.common.swarm.MuteRecipe;
import org.waggle.common.swarm.PeerLimits;
import org.waggle.common.swarm.SwarmRules;
import org.waggle.common.swarm.TrustRecipe;
import org.waggle.common.swarm.Unverifiable;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.rollout.Exchange.Run;
import org.waggle.executor.swarm.OffPolicy;

@Doc("Independent jobs exchange rollouts asynchronously as signed files in a shared folder. Received groups"
        + " are validated.")
public record Meet(
        Draw draw,
        int external,
        int limit,
        double lengthFactor,
        OffPolicy offPolicy,
        boolean publishLogp,

        @Resource(Resource.Kind.DRIVER) @Doc("Path or Hadoop URI of the folder that all jobs share.")
        String path,

        @Doc("Swarm name, a subfolder of path: letters, digits, '-' and '_'.")
        String swarm,

        @Default("identity.pem")
        @Resource(Resource.Kind.DRIVER)
        @Doc("Signing key file on the driver's disk. Created with owner-only permissions if missing.")
        String identity,

        @Doc("Peers to accept groups from.") TrustRecipe trust,

        @Default("600") @Doc("Maximum age of an external group in seconds since publication, from 1 to 86400.")
        int stalenessSeconds,

        @Default("refuse")
        @Doc("Action for prompts that no local task can verify: refuse, or accept if you trust every peer.")
        Unverifiable unverifiable,

        @Default("{}") @Doc("Limits on files from peers.") PeerLimits limits,

        @Default("{}") @Doc("Conditions for temporarily ignoring a peer.")
        MuteRecipe mute,

        @Default("\"\"")
        @Resource(Resource.Kind.DRIVER)
        @Doc("Run folder whose recorded exchange is replayed, without reading or writing path; empty for a live"
                + " exchange.")
        String replay)
        implements Sharing, SwarmRules {
    public Meet {
        Sharing.check(external, limit, lengthFactor, offPolicy, publishLogp);
        Check.that(!path.isBlank(), "path", "''", "must be a folder that all jobs of the swarm can write to");
        Check.that(swarm.matches("[A-Za-z0-9_-]{1,64}"), "swarm", swarm, "must be letters, digits, '-', '_'");
        Check.that(!identity.isBlank(), "identity", "''", "must be a file; it is created if missing");
        Check.that(
                stalenessSeconds >= 1 && stalenessSeconds <= 86_400,
                "staleness-seconds",
                stalenessSeconds,
                "must be from 1 to 86400");
    }

    @Override
    public boolean needsLogp() {
        return offPolicy.needsSender();
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = new ArrayList<>();
        recipe.nodes().forEach((name, node) -> {
            if (!node.drawsFrom().isEmpty()) {
                found.add(Conflict.invalid(
                        "nodes." + name + ".draws-from",
                        "%s (must be [] with exchange type meet: exchange.trust selects the peers)",
                        node.drawsFrom()));
            }
        });
        if (recipe.phases().stream().allMatch(phase -> phase.sampling().isEmpty())) {
            found.add(Conflict.invalid("exchange", "meet (must have a phase of type rl, which has groups to share)"));
        }
        return found;
    }

    @Override
    public Exchange open(RunContext context, Run run) {
        return new SwarmExchange(context, this, run, RemotePeers.join(context, this, run));
    }
}
