package org.waggle.driver.cli.training;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SettingOptionsTest {
    private static List<String> overrides(String line) {
        CommandLine train = new CommandLine(new TrainCommand());
        assertThat(train.parseArgs(line.split(" ", -1)).matchedPositionalValue(0, ""))
                .isEqualTo("my.yaml");
        return train.getMixins().values().stream()
                .filter(PartOptions.class::isInstance)
                .flatMap(parts -> ((PartOptions) parts).changes().stream())
                .toList();
    }

    @Test
    void flagsAndTheirAliasesBecomeOverrides() {
        assertThat(overrides("my.yaml --method dapo --max-steps 3 --learning-rate 1e-5 --max-tokens 8"))
                .containsExactly(
                        "--steps @steps=3",
                        "--learning-rate @learning-rate=1e-5",
                        "--max-tokens @max-completion-length=8",
                        "--method phases=dapo");
    }

    @Test
    void loraTakesARankButNotTheRecipe() {
        assertThat(overrides("--lora my.yaml"))
                .isEqualTo(overrides("my.yaml --lora"))
                .containsExactly("--lora @lora=true");
        assertThat(overrides("--lora 8 my.yaml"))
                .isEqualTo(overrides("--lora=8 my.yaml"))
                .containsExactly("--lora @lora=8");
    }

    @Test
    void aResumedRunTakesNoSettings() {
        TrainCommand train = CommandLine.populateCommand(new TrainCommand(), "--resume", "runs/a", "--batch-size", "3");

        assertThatThrownBy(train::run).hasMessageContaining("settings other than --steps");
    }
}
