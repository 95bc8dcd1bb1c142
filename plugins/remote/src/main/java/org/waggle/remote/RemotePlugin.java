package org.waggle.remote;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Plugin;
import org.waggle.remote.mcp.Mcp;
import org.waggle.remote.openenv.OpenEnv;

/** The environments {@code mcp} and {@code openenv}. */
public final class RemotePlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(Environment.class, "mcp", Mcp.class).add(Environment.class, "openenv", OpenEnv.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
