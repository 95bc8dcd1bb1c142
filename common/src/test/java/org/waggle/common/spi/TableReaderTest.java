package org.waggle.common.spi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableReaderTest {
    @Test
    void aRewardThatOnlyImplementsCheckStillReportsItsWarnings() {
        TableReader.ReferenceQueries released = (problems, spark) -> List.of("2 queries", "hint: 1 fails");
        List<String> lines = new ArrayList<>();
        List<String> warnings = new ArrayList<>();

        released.report(List.of(), request -> List.of(), lines::add, warnings::add);

        assertThat(lines).containsExactly("2 queries");
        assertThat(warnings).containsExactly("1 fails");
    }
}
