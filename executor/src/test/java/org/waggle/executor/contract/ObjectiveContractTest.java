package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.waggle.common.spi.Objective;

@Tag("slow")
class ObjectiveContractTest extends ObjectiveContract {
    @Override
    protected Stream<Objective> objectives() {
        return ExampleComponents.of(Objective.class);
    }
}
