package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Whether sequences change each other. */
class BatchInvarianceCheckTest {
    @Test
    void aSequenceIsTheSameInAnyCompanyHere() {
        try (GeneratingPolicy policy = TestPolicies.golden();
                Tokenizer tokenizer = TestPolicies.goldenTokenizer()) {
            assertThat(new BatchInvarianceCheck(policy, tokenizer).firstDifference())
                    .isEmpty();
        }
    }
}
