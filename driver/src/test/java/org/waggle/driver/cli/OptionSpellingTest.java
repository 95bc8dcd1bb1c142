package org.waggle.driver.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionSpellingTest {
    @ParameterizedTest
    @CsvSource({
        "train --max_steps 3 --output_dir=my_run, train --max-steps 3 --output-dir=my_run",
        "--stacktrace train --lora --top_k=3 --top_p 1, --stacktrace train --lora --top-k=3 --top-p 1",
        "train --eos_token --top_k, train --eos-token --top_k",
        "train __seed --no_such_option, train __seed --no_such_option",
        "train -- --top_k, train -- --top_k",
        "audit --max_steps, audit --max_steps"
    })
    void onlyTheNamesOfACommandsOwnOptionsAreRespelled(String written, String read) {
        assertThat(OptionSpelling.declared(Main.commandLine(), written.split(" ", -1)))
                .containsExactly(read.split(" ", -1));
    }
}
