package org.waggle.driver.cli;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.failure.RunException;

/** The suite {@code tables} downloads real packages. */
class PackagesTest {
    @Test
    void aPackageNeedsAGroupAnArtifactAndAVersion() {
        assertThatThrownBy(() -> Packages.resolve(List.of("io.delta:delta-spark"), List.of()))
                .hasMessage("Invalid --packages: io.delta:delta-spark (must be GROUP:ARTIFACT:VERSION)");
    }

    @Test
    void aPackageThatTheConfiguredRepositoryLacksIsNamed(@TempDir Path folder) throws IOException {
        Path settings = Files.writeString(folder.resolve("ivysettings.xml"), """
                <ivysettings>
                  <settings defaultResolver="empty"/>
                  <resolvers><ibiblio name="empty" m2compatible="true" root="%s"/></resolvers>
                </ivysettings>
                """.formatted(folder.toUri()));
        List<String> arguments =
                List.of("check", "--conf", "spark.jars.ivySettings=" + settings, "--conf=spark.jars.ivy=" + folder);

        assertThatThrownBy(() -> Packages.resolve(List.of("org.example:none:1"), arguments))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot download --packages org.example:none:1: ");
    }
}
