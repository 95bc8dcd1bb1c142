package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.AdvantageEstimator;

class AdvantageContractTest extends AdvantageContract {
    @Override
    protected Stream<AdvantageEstimator> estimators() {
        return ExampleComponents.of(AdvantageEstimator.class);
    }
}
