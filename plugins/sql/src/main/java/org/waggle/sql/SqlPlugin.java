package org.waggle.sql;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;

/** The environment {@code sql} and the reward {@code sql-result}. */
public final class SqlPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(Environment.class, "sql", SqlEnvironment.class).add(Reward.class, "sql-result", SqlResult.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
