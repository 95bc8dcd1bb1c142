package org.waggle.code;

import java.util.Map;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Reward;
import org.waggle.executor.prompt.task.LayoutPlugin;

/** The reward {@code code}, the environment {@code code}, and the layouts of programming datasets. */
public final class CodePlugin implements LayoutPlugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(Reward.class, "code", CodeReward.class).add(Environment.class, "code", CodeEnvironment.class);
    }

    @Override
    public void assignRoles(Map<String, String> roles, Samples samples) {
        new CodeLayouts(roles, samples).assign();
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
