package org.waggle.executor.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Sampler;

/** Contract tests for all components. Each module extends it with its own components. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ComponentContract {
    /** Returns the plugin that registers the module's components. */
    protected abstract Plugin plugin();

    /** Returns at least one configured instance of each component. */
    protected abstract List<Component> components();

    @ParameterizedTest
    @MethodSource("components")
    void arrivesOnAnExecutorAsItWas(Component component) {
        assertThat(Serialized.copy(component)).isEqualTo(component);
    }

    @ParameterizedTest
    @MethodSource("components")
    void isARecordWhoseEveryKeyIsExplained(Component component) {
        assertThat(component.getClass().isRecord()).isTrue();
        assertThat(component.getClass().getAnnotation(Doc.class).value()).endsWith(".");
        for (RecipeSchema.Key key : RecipeSchema.keys(component.getClass())) {
            assertThat(key.doc()).as(key.name()).endsWith(".");
        }
    }

    @Test
    void everyRegisteredComponentRunsTheContracts() {
        ComponentRegistry registry = new ComponentRegistry();
        plugin().register(registry);
        List<Class<?>> registered = new ArrayList<>();
        registry.axes()
                .forEach(axis -> registered.addAll(registry.components(axis).values()));
        // A sampler needs a policy to drive; its tests are in its own package.
        registered.removeIf(Sampler.class::isAssignableFrom);
        assertThat(registered)
                .isNotEmpty()
                .allSatisfy(type -> assertThat(components()).hasAtLeastOneElementOfType(type));
    }
}
