package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Allocator;

class AllocatorContractTest extends AllocatorContract {
    @Override
    protected Stream<Allocator> allocators() {
        return ExampleComponents.of(Allocator.class);
    }
}
