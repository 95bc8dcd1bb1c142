package org.waggle.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.code.Programs.SANDBOX;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Sandbox;
import org.waggle.common.data.Problem;

/** Tries the guards with harmless programs, on files, a server and a process that the test itself makes. */
@EnabledOnOs(OS.LINUX)
class ConfinementTest {
    @TempDir
    Path folder;

    private static Result run(Sandbox sandbox, String program) {
        return sandbox.run(Request.forOutput(program, 2000));
    }

    private static void assertOnlyTheSandboxDenies(String statement) throws IOException, InterruptedException {
        String program = "import os, resource, socket\n" + statement;

        assertThat(run(SANDBOX, program).output()).contains("PermissionError");
        assertThat(new ProcessBuilder("python3", "-S", "-c", program).start().waitFor())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "open(f).read()",
                "open(f, 'a')",
                "open(f + '2', 'w')",
                "os.listdir(os.path.dirname(f))",
                "os.remove(f)",
                "os.truncate(f, 0)",
                "os.chmod(f, 0o600)",
                "os.utime(f)",
                "os.symlink(f, f + '2')",
                "os.open(f, os.O_TRUNC)"
            })
    @Tag("slow")
    void otherFilesCanBeNeitherReadNorChanged(String statement) throws IOException, InterruptedException {
        assertOnlyTheSandboxDenies(
                "f = '%s'\n%s".formatted(Files.writeString(folder.resolve("private"), "text"), statement));
    }

    @Test
    void aServerOnLoopbackCannotBeReached() throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertOnlyTheSandboxDenies("socket.socket().connect(('127.0.0.1', %d))".formatted(server.getLocalPort()));
            assertOnlyTheSandboxDenies("socket.socketpair(type=socket.SOCK_DGRAM)");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "os.fork()",
                "os.execv('/bin/true', ['true'])",
                "os.kill(pid, 0)",
                "open(f'/proc/{pid}/status')",
                "resource.prlimit(pid, resource.RLIMIT_STACK)"
            })
    @Tag("slow")
    void otherProcessesCanBeNeitherStartedNorReached(String statement) throws IOException, InterruptedException {
        Process other = new ProcessBuilder("cat").start();
        try {
            assertOnlyTheSandboxDenies("pid = %d\n%s".formatted(other.pid(), statement));
        } finally {
            other.destroy();
        }
    }

    @Test
    void aProgramGetsNoVariablesAndOnlyTheNamedPackages() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("named")).resolve("__init__.py"), "print('loading')");
        Files.writeString(folder.resolve("named/part.py"), "value = 7");
        Files.writeString(folder.resolve("other.py"), "value = 8");
        Sandbox sandbox =
                Programs.launchedBy(folder, "SECRET=1 PYTHONPATH='%s' exec python3 \"$@\"".formatted(folder), "named");

        assertThat(run(sandbox, "import os, ctypes\ndict(os.environ), ctypes.CDLL(None).getenv(b'SECRET')")
                        .output())
                .isEqualTo("({}, 0)\n");
        assertThat(run(sandbox, "import named.part\nnamed.part.value").output()).isEqualTo("7\n");
        assertThat(run(sandbox, "import other").output()).contains("No module named 'other'");
        assertThat(run(sandbox, "open('%s/other.py')".formatted(folder)).output())
                .contains("PermissionError");
    }

    @Test
    void theStandardLibraryWorksWithItsSharedLibraries() {
        Result result = run(SANDBOX, """
                import concurrent.futures, hashlib, sqlite3, tempfile, zlib
                with tempfile.TemporaryDirectory() as name, open(name + '/a', 'w') as file:
                    print(file.write('abc'), sqlite3.connect(':memory:').execute('select 1').fetchone())
                print(hashlib.md5(b'').hexdigest()[:4], concurrent.futures.ThreadPoolExecutor().submit(zlib.crc32, b'').result())
                """);

        assertThat(result.output()).isEqualTo("3 (1,)\nd41d 0\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            while time.process_time() < 5: pass                 | time limit: used more than 1 s
            signal.signal(signal.SIGXCPU, signal.SIG_IGN)~while time.process_time() < 5: pass | time limit: used more than 1 s
            time.sleep(600)                                     | time limit: waited for more than 1 s
            print('x' * (2 << 20))                              | output limit: wrote more than 1 MiB
            for n in 'abc': open(n, 'w').write('x' * (1 << 19)) | output limit: stored more than 1 MiB
            for n in range(1100): os.mkdir('a'); os.chdir('a')  | output limit: stored more than 1 MiB or 1000 files
            threading.stack_size(1 << 16)~for n in range(70): threading.Timer(600, print).start() | thread limit
            bytearray(300 << 20)                                | MemoryError
            """)
    @Tag("slow")
    void aProgramThatExceedsALimitFailsWithItsName(String program, String limit) {
        Sandbox sandbox = limit.startsWith("time") ? Programs.IMPATIENT : SANDBOX;

        Result result = run(sandbox, "import os, signal, threading, time\n" + program.replace('~', '\n'));

        assertThat(result.hasPassed()).isFalse();
        assertThat(result.failure() + result.output()).as("%s", result).contains(limit);
    }

    @Test
    void outputDependsNeitherOnTheServerNorOnEarlierPrograms() {
        String program = """
                import math, os, random
                print(random.random(), set('abcdefgh'), object(), os.getcwd(), os.listdir(), math.pi)
                math.pi = open('left', 'w').write('x')
                """;

        assertThat(run(SANDBOX, program).output())
                .contains("[] 3.14")
                .isEqualTo(run(SANDBOX, program).output())
                .isEqualTo(run(Programs.IMPATIENT, program).output());
    }

    @ParameterizedTest
    @ValueSource(strings = {"open(f'/proc/{pid}/mem')", "os.readlink(f'/proc/{pid}/fd/0')"})
    void aProgramCannotLookIntoTheProcessOfItsTests(String expression) {
        Problem problem = Programs.problem("tests", "assert f(os.getpid())");

        assertThat(Programs.failure(problem, "import os\ndef f(pid): return " + expression))
                .contains("PermissionError");
    }
}
