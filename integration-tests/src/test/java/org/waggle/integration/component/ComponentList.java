package org.waggle.integration.component;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.executor.BuiltinPlugin;

/** Every component that recipes can name on a class path. */
public final class ComponentList {
    private ComponentList() {}

    /** Prints one component per line. */
    public static void main(String[] arguments) {
        lines().forEach(System.out::println);
    }

    /** Returns each component's extension point and name. */
    public static List<String> lines() {
        ComponentRegistry registry = ComponentRegistry.of(new BuiltinPlugin());
        List<String> lines = new ArrayList<>();
        registry.axes()
                .forEach(axis -> registry.components(axis)
                        .keySet()
                        .forEach(name -> lines.add("%s %s".formatted(axis.getSimpleName(), name))));
        return lines;
    }
}
