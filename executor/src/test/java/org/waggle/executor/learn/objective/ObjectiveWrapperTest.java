package org.waggle.executor.learn.objective;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class ObjectiveWrapperTest {
    /** An inherited default would silently hide what the wrapped objective needs. */
    @Test
    void everyOptionalMethodIsOverridden() {
        assertThat(ObjectiveWrapper.class.getMethods())
                .filteredOn(Method::isDefault)
                .isNotEmpty()
                .allMatch(method -> method.getDeclaringClass() == ObjectiveWrapper.class);
    }
}
