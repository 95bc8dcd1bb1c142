package org.waggle.driver.train.swarm;

import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Draw;
import org.waggle.common.spi.Plugin;
import org.waggle.common.swarm.TrustRecipe;
import org.waggle.executor.swarm.Adaptive;
import org.waggle.executor.swarm.OffPolicy;
import org.waggle.executor.swarm.TopReward;
import org.waggle.executor.swarm.Uniform;
import org.waggle.executor.swarm.UniformUnfiltered;

/** Registers the swarm components: exchanges, group selection, off-policy corrections and trust policies. */
public final class SwarmPlugin implements Plugin {
    @Override
    public boolean isReplaceable() {
        return true;
    }

    @Override
    public void register(ComponentRegistry registry) {
        registry.add(ExchangeRecipe.class, "share", Share.class)
                .add(ExchangeRecipe.class, "meet", Meet.class)
                .add(Draw.class, "adaptive", Adaptive.class)
                .add(Draw.class, "top-reward", TopReward.class)
                .add(Draw.class, "uniform", Uniform.class)
                .add(Draw.class, "uniform-unfiltered", UniformUnfiltered.class)
                .add(OffPolicy.class, "none", OffPolicy.None.class)
                .add(OffPolicy.class, "clipped", OffPolicy.Clipped.class)
                .add(OffPolicy.class, "truncated", OffPolicy.Truncated.class)
                .add(OffPolicy.class, "masked", OffPolicy.Masked.class)
                .add(TrustRecipe.class, "any", TrustRecipe.Any.class)
                .add(TrustRecipe.class, "keys", TrustRecipe.Keys.class)
                .add(TrustRecipe.class, "listed", TrustRecipe.Listed.class);
    }
}
