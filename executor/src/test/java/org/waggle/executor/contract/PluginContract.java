package org.waggle.executor.contract;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Plugin;

/**
 * The contract of a plugin's registration. A subclass nests those of its extension points itself, because Maven does
 * not run a nested test class that is inherited.
 */
public abstract class PluginContract extends ComponentContract {
    private final Plugin plugin;
    private final List<Component> examples;

    protected PluginContract(Plugin plugin, List<Component> examples) {
        this.plugin = plugin;
        this.examples = examples;
    }

    @Override
    protected Plugin plugin() {
        return plugin;
    }

    @Override
    protected List<Component> components() {
        return examples;
    }

    /** Returns the examples of one extension point. */
    protected final <A> Stream<A> of(Class<A> point) {
        return examples.stream().filter(point::isInstance).map(point::cast);
    }
}
