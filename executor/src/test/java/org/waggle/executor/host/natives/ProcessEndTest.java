package org.waggle.executor.host.natives;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessEndTest {
    @Test
    void anExitHandlerThatIsAddedLaterCannotCrashTheProcess() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        Process process = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), LateHandler.class.getName())
                .start();

        assertThat(process.waitFor()).isEqualTo(143);
    }

    static final class LateHandler {
        private LateHandler() {}

        public static void main(String[] arguments) {
            ProcessEnd.withoutCleanUp();
            NativeLibrary libc = NativeLibrary.getProcess();
            libc.getFunction("on_exit").invokeInt(new Object[] {libc.getFunction("abort"), Pointer.NULL});
            System.exit(143);
        }
    }
}
