package org.waggle.driver.observe.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.message.PythonWording;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

class RunConsoleTest {
    private static final Storage STORAGE = new Storage(new Configuration());
    private static final WarningsRecipe STRICT = new WarningsRecipe(true, List.of());

    @TempDir
    Path root;

    private RunFolder folder() {
        return new RunFolder(STORAGE.qualified(root.toString()));
    }

    private static RunConsole console() {
        return new RunConsole(new PrintStream(OutputStream.nullOutputStream()), ProgressDisplay.Surface.LOG);
    }

    private RunConsole opened() {
        RunConsole console = console();
        console.open(STORAGE, folder());
        return console;
    }

    @Test
    void warningsFromBeforeTheFolderExistsAreStoredWithoutTheirSecrets() {
        RunConsole console = console();
        console.warn(WarningKind.VLLM_UNAVAILABLE.of("no answer from\nhttp://ann:hunter1@tracker.invalid/é"));

        console.open(STORAGE, folder());

        assertThat(RunWarnings.read(STORAGE, folder()))
                .containsExactly(new RunWarning("vllm-unavailable", "no answer from\nhttp://tracker.invalid/é", 0));
    }

    @Test
    void aWarningIsStoredOnceInTheWordsOfTheInterfaceThatReportedItLast() {
        Warning warning = WarningKind.GPU_UNUSED.of("pass " + Term.GPU.of());

        opened().withWording(PythonWording.DEFAULT::of).warn(warning);
        assertThat(opened().warnings()).extracting(RunWarning::message).containsExactly("pass gpu");

        opened().warn(warning);
        assertThat(opened().warnings()).extracting(RunWarning::message).containsExactly("pass --gpu");
    }

    @Test
    void aWarningThatAnEarlierReleaseStoredInPythonsWordsIsNotRepeated() throws IOException {
        Files.writeString(
                root.resolve("warnings.jsonl"), "{\"name\":\"gpu-unused\",\"message\":\"pass gpu\",\"step\":0}");

        opened().withWording(PythonWording.DEFAULT::of).warn(WarningKind.GPU_UNUSED.of("pass " + Term.GPU.of()));

        assertThat(opened().warnings()).containsExactly(new RunWarning("gpu-unused", "pass gpu", 0));
    }

    @Test
    void aStrictRunListsEachWarningOnItsOwnLine() {
        RunConsole console = opened();
        console.warn(WarningKind.GPU_UNUSED.of("no PyTorch"));
        console.warn(WarningKind.NO_UPDATE.of("flat"));

        assertThatThrownBy(() -> console.enforce(STRICT))
                .hasMessageEndingWith("\n  [gpu-unused] no PyTorch\n  [no-update] flat");
    }

    @Test
    void resumingDiscardsTheWarningsOfRepeatedSteps() {
        RunConsole first = opened();
        List.of(0, 2, 3).forEach(step -> first.record(new Warning("of-a-later-version", "text"), step));

        opened().deleteAfter(2);

        assertThat(RunWarnings.read(STORAGE, folder()))
                .extracting(RunWarning::step)
                .containsExactly(0, 2);
    }

    @Test
    void aRestartIsStoppedByTheWarningsOfStepsButNotByThoseOfAnEarlierStart() {
        RunConsole first = opened();
        first.warn(WarningKind.GPU_UNUSED.of("no PyTorch"));
        first.record(WarningKind.NO_UPDATE.of("flat"), 4);

        assertThatThrownBy(() -> opened().enforce(STRICT))
                .hasMessageContaining("[no-update] step 4: flat")
                .hasMessageNotContaining("PyTorch");
    }

    @Test
    void aSymptomThatReturnsIsListedOnceWithItsCount() {
        List<RunWarning> warnings = List.of(
                new RunWarning("a", "one\ntwo", 0),
                new RunWarning("b", "first", 5),
                new RunWarning("a", "other", 0),
                new RunWarning("b", "second", 50),
                new RunWarning("b", "third", 1500));

        assertThat(WarningList.lines(warnings, "  "))
                .containsExactly(
                        "  [a] one\n  two", "  [b] step 5: first (and 2 more, until step 1,500)", "  [a] other");
    }
}
