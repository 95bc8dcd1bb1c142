package org.waggle.driver.dataset.layout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitNameTest {
    @ParameterizedTest
    @CsvSource({
        "validate.jsonl, validation",
        "cxr_validate_set.csv, validation",
        "validate/1.png, validation",
        "validate_address.jsonl, ''",
        "validateAddress_train.jsonl, train"
    })
    void validateNamesASplitUnlessItHasAnObject(String path, String split) {
        assertThat(SplitName.of(path).name()).isEqualTo(split);
    }
}
