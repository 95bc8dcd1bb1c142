package org.waggle.common.spi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.waggle.common.architecture.Architecture;

/** The components that a recipe can name: extension point (axis) → name → record class. */
public final class ComponentRegistry {
    private final Map<Class<?>, SortedMap<String, Class<?>>> axes = new ConcurrentHashMap<>();
    private final List<MethodFiles> unread = new ArrayList<>();
    private final List<MethodFiles> files = new ArrayList<>();
    private final SortedMap<String, String> methods = new TreeMap<>();
    private final Set<Class<?>> replaceable = new HashSet<>();
    private final List<String> replaced = new ArrayList<>();
    private final Set<String> builtInModelTypes = new HashSet<>();
    private boolean isReplaceable;

    /** Returns a registry of the given plugins and all that {@link ServiceLoader} finds. */
    public static ComponentRegistry of(Plugin... builtIn) {
        ComponentRegistry registry = new ComponentRegistry();
        for (Plugin plugin : builtIn) {
            registry.register(plugin, true);
        }
        List<Plugin> found = Plugin.installed();
        found.stream().filter(Plugin::isReplaceable).forEach(plugin -> registry.register(plugin, true));
        found.stream().filter(plugin -> !plugin.isReplaceable()).forEach(plugin -> registry.register(plugin, false));
        return registry;
    }

    private void register(Plugin plugin, boolean canBeReplaced) {
        isReplaceable = canBeReplaced;
        plugin.register(this);
        isReplaceable = false;
        for (Architecture architecture : plugin.architectures()) {
            if (canBeReplaced) {
                builtInModelTypes.add(architecture.modelType());
            } else if (builtInModelTypes.contains(architecture.modelType())) {
                recordOverride(Architecture.class, architecture.modelType(), architecture.getClass());
            }
        }
    }

    private void recordOverride(Class<?> axis, String name, Class<?> component) {
        replaced.add("%s %s resolves to %s from your jar, which overrides the built-in one"
                .formatted(axis.getSimpleName(), name, component.getName()));
    }

    /**
     * Adds a component.
     *
     * @param axis the extension point that it implements
     * @param name its {@code type} in a recipe, in kebab-case
     * @throws IllegalStateException if the extension point already has that name, unless a user's component overrides a
     *     built-in one
     */
    public <A> ComponentRegistry add(Class<A> axis, String name, Class<? extends A> component) {
        Class<?> taken = axes.computeIfAbsent(axis, key -> new TreeMap<>()).put(name, component);
        if (taken != null && taken != component) {
            if (isReplaceable || !replaceable.contains(taken)) {
                throw new IllegalStateException("Cannot register %s %s: %s already has that name"
                        .formatted(axis.getSimpleName(), name, taken.getName()));
            }
            recordOverride(axis, name, component);
        }
        if (isReplaceable) {
            replaceable.add(component);
        }
        return this;
    }

    /**
     * Adds the resources {@code methods/NAME.yaml} and {@code papers/NAME.yaml} next to a class. A method file holds
     * the method's description, paper and recipe keys.
     *
     * @param beside a class of the plugin
     */
    public synchronized ComponentRegistry addMethods(Class<?> beside) {
        files.add(new MethodFiles(beside));
        unread.add(new MethodFiles(beside));
        return this;
    }

    /** Returns the contents of all method files, by name. They are read lazily, because most commands need none. */
    public synchronized SortedMap<String, String> methods() {
        unread.forEach(plugin -> methods.putAll(plugin.methods()));
        unread.clear();
        return Collections.unmodifiableSortedMap(methods);
    }

    /** Returns the contents of all plugins' {@code papers/NAME.yaml} files, by name. */
    public synchronized SortedMap<String, String> papers() {
        SortedMap<String, String> papers = new TreeMap<>();
        files.forEach(plugin -> papers.putAll(plugin.papers()));
        return papers;
    }

    /** Returns one message for each built-in component that another jar overrides. */
    public List<String> replaced() {
        return List.copyOf(replaced);
    }

    /** Returns all extension points that have a component. */
    public Iterable<Class<?>> axes() {
        return Collections.unmodifiableSet(axes.keySet());
    }

    /** Returns an extension point's components by name; empty if it has none. */
    public SortedMap<String, Class<?>> components(Class<?> axis) {
        return Collections.unmodifiableSortedMap(axes.getOrDefault(axis, new TreeMap<>()));
    }
}
