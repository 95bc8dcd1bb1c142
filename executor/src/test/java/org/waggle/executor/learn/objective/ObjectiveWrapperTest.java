package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ObjectiveWrapperTest {
    /** Waggle calls these on the wrapped objective itself. */
    private static final Set<String> CALLED_ON_NESTED = Set.of("checkSetup", "nativeDependencies", "watchedActivity");

    /** An inherited default would silently hide what the wrapped objective needs. */
    @Test
    void everyOptionalMethodIsOverridden() {
        assertThat(ObjectiveWrapper.class.getMethods())
                .filteredOn(Method::isDefault)
                .filteredOn(method -> !CALLED_ON_NESTED.contains(method.getName()))
                .isNotEmpty()
                .allMatch(method -> method.getDeclaringClass() == ObjectiveWrapper.class);
    }
}
