package org.waggle.common.recipe.resolve;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ComponentRegistry;

class ForeignRecordTest {
    record Strict(@Doc("A size.") int size) {
        Strict {
            if (size < 1) {
                throw new IllegalArgumentException("size must be positive");
            }
        }
    }

    record Outer(@Doc("A seed.") int seed, @Doc("A part.") Strict part) {}

    @Test
    void aRecordsOwnRefusalIsReportedWithItsLineAndPath() {
        assertThatThrownBy(() -> new RecipeReader(new ComponentRegistry())
                        .read(Outer.class, "a.yaml", "seed: 1\npart: {size: 0}", any -> Optional.empty()))
                .isInstanceOf(RunException.class)
                .hasMessage("size must be positive, a.yaml line 2 (part)");
    }
}
