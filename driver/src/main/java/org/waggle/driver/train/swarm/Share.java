package org.waggle.driver.train.swarm;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Draw;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.rollout.Exchange.Run;
import org.waggle.executor.swarm.OffPolicy;

@Doc("The nodes of one run exchange their groups synchronously in each round.")
public record Share(Draw draw, int external, int limit, double lengthFactor, OffPolicy offPolicy, boolean publishLogp)
        implements Sharing {
    public Share {
        Sharing.check(external, limit, lengthFactor, offPolicy, publishLogp);
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        return recipe.nodes().size() < 2
                ? List.of(Conflict.invalid("exchange", "share (must have at least two nodes to share among)"))
                : List.of();
    }

    @Override
    public Exchange open(RunContext context, Run run) {
        return new SwarmExchange(context, this, run, new LocalPeers(context));
    }
}
