package org.waggle.common.message;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.failure.RunException;

class TermTest {
    private static void assertWords(RunException failure, String command, String python) {
        assertThat(failure).hasMessage(command);
        assertThat(PythonWording.DEFAULT.of(failure.marked())).isEqualTo(python);
    }

    @Test
    void eachInterfacePrintsOverridesInItsOwnWords() {
        assertWords(
                RunException.input("add %s)", Term.SET.of("a.b=20", "c=x", "d=[\"true\", null]")),
                "add --set a.b=20 --set c=x --set 'd=[\"true\", null]')",
                "add settings={'a.b': 20, 'c': 'x', 'd': ['true', None]})");
    }

    @Test
    void pythonResumesByTheFolderAlone() {
        String command = "waggle train --resume 'my runs/a' --master spark://host:7077";

        assertWords(
                RunException.input("%s", Term.RESUME_RUN.of(command, "my runs/a")),
                command,
                "waggle.resume(\"my runs/a\")");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.js --run tools",
                "the model's column 'use --run --set a=1'",
                "no file:/a --jars $1 \\ %s",
                "\uFDD0NO_TERM\uFDD1\uFDD2 \uFDD0"
            })
    void aUsersTextStaysAsItIs(String text) {
        assertWords(
                RunException.input("%s (pass %s)", text, Term.SET.of("b=2")),
                text + " (pass --set b=2)",
                text + " (pass settings={'b': 2})");
    }

    @ParameterizedTest
    @EnumSource(Term.class)
    void noMarkIsPrinted(Term term) {
        assertThat(Term.plain(term.of()) + PythonWording.DEFAULT.of(term.of()))
                .doesNotContainPattern("[\uFDD0-\uFDEF]");
    }

    @Test
    void aWrappedMessageKeepsItsTerms() {
        Exception cause = new InvalidValueException("class-name", "use " + Term.JARS.of());
        RunException inner = new RunException(FailureKind.INPUT, String.valueOf(cause.getMessage()), cause);

        assertWords(
                new RunException(FailureKind.INPUT, "--jars: " + inner.getMessage(), inner).withSuffix("."),
                "--jars: Invalid class-name: use --jars.",
                "--jars: Invalid class-name: use spark.jars.");
    }

    @Test
    void pythonIsNotShownWhatTheScriptDidNotWrite() {
        assertWords(
                RunException.input("Cannot read %s, %s", new Path("file:///a"), Term.IMPLIED.of("task.type=table")),
                "Cannot read file:/a, --set task.type=table",
                "Cannot read /a");
    }

    @Test
    void secretsAreRedactedWithinAndAcrossTerms() {
        assertWords(
                RunException.input("%s (a)", Term.GIVEN.of("a.headers.key=\"hunter2\"")),
                "--set a.headers.key=*** (a)",
                "settings={'a.headers.key': '***'} (a)");
        assertWords(RunException.input("%s=hunter2", Term.KEY.of("password")), "password=***", "password=***");
    }

    @Test
    void onlyARemoteScriptIsToldOfTheServer() {
        PythonWording remote = new PythonWording(PythonWording.DEFAULT.keywords(), "settings", true, "");

        assertThat(remote.of(Term.ON_SERVER.of())).isEqualTo(", in the server's folder");
        assertThat(PythonWording.DEFAULT.of(Term.ON_SERVER.of())).isEmpty();
    }

    @Test
    void strayMarksInAnArgumentDoNotBreakItsTerm() {
        assertThat(Term.plain(Term.SET.of("a=\uFDD0b\uFDD1c\uFDD2"))).isEqualTo("--set a=\uFFFDb\uFFFDc\uFFFD");
    }

    @Test
    void anEditThatShortensTextNeverCutsAMark() {
        for (int length = 0; length <= 10; length++) {
            assertThat(Term.plain(Term.edited("use " + Term.JARS.of(), ("%." + length + "s")::formatted)))
                    .isEqualTo("use --jars".substring(0, length));
        }
    }

    @Test
    void aMessageIsAboutTheFirstKeyThatItCarries() {
        String marked = Term.KEY.of("c") + Term.ABOUT.of("a.b") + " is wrong" + Term.ABOUT.of("a");
        assertThat(Term.ABOUT.argumentIn(marked)).contains("a.b");
        assertThat(Term.ABOUT.argumentIn("Invalid a.b: 1")).isEmpty();
        assertWords(RunException.input("%s", marked), "c is wrong", "c is wrong");
    }
}
