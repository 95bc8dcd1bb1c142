package org.waggle.executor.contract;

import java.util.stream.Stream;
import org.waggle.common.spi.Evaluator;

class EvaluatorContractTest extends EvaluatorContract {
    @Override
    protected Stream<Evaluator> evaluators() {
        return ExampleComponents.of(Evaluator.class);
    }
}
