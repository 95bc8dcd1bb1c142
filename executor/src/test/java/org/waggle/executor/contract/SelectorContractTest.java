package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Selector;

class SelectorContractTest extends SelectorContract {
    @Override
    protected Stream<Selector> selectors() {
        return ExampleComponents.of(Selector.class);
    }
}
