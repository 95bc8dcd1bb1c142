package org.waggle.driver.cli.doctor;

import java.util.Locale;
import org.waggle.common.spi.NativeDependency;

/** Loads a native library. */
record LibraryProbe(NativeDependency library) implements Probe {
    @Override
    public Finding run(String location) {
        return Probe.attempt(library.name().toLowerCase(Locale.ROOT), location, () -> {
            library.load();
            return "loads";
        });
    }
}
