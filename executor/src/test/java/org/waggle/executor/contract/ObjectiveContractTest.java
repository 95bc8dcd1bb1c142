package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Objective;

class ObjectiveContractTest extends ObjectiveContract {
    @Override
    protected Stream<Objective> objectives() {
        return ExampleComponents.of(Objective.class);
    }
}
