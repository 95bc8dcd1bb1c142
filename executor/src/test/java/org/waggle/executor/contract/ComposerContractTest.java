package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Composer;

class ComposerContractTest extends ComposerContract {
    @Override
    protected Stream<Composer> composers() {
        return ExampleComponents.of(Composer.class);
    }
}
