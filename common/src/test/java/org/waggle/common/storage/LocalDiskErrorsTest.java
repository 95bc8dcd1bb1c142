package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Constructor;
import org.apache.hadoop.fs.FSError;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;

class LocalDiskErrorsTest {
    @Test
    void aFullDiskIsOneMessageThatNamesTheFile() throws ReflectiveOperationException {
        Constructor<FSError> constructor = FSError.class.getDeclaredConstructor(Throwable.class);
        constructor.setAccessible(true);
        FSError full = constructor.newInstance(new IOException("No space left on device"));
        Storage.Work<Path> write = () -> {
            throw full;
        };

        assertThatThrownBy(() -> Storage.writing(new Path("/model"), write))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot write /model: No space left on device");
    }
}
