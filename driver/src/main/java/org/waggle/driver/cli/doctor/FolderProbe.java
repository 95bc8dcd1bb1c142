package org.waggle.driver.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.waggle.common.failure.NoExec;

/** Tests whether a JVM can write a file into one of its folders, and execute it there. */
enum FolderProbe implements Probe {
    /**
     * The JVM's temporary folder, where most native libraries are unpacked. A problem here is not a failure, because
     * each library can be redirected and has its own check.
     */
    TEMPORARY("tmpdir", "java.io.tmpdir", NoExec.TEMPORARY_REMEDY),

    WORKING("workdir", "user.dir", "programs from --files and --archives cannot run there");

    private final String subject;
    private final String property;
    private final String remedy;

    FolderProbe(String subject, String property, String remedy) {
        this.subject = subject;
        this.property = property;
        this.remedy = remedy;
    }

    @Override
    public Finding run(String location) {
        Path folder = Path.of(System.getProperty(property));
        try {
            return allowsExecution(folder)
                    ? Finding.ok(subject, location, folder + " is writable and executable")
                    : Finding.warning(subject, location, folder + " is mounted noexec", remedy);
        } catch (IOException e) {
            return Finding.warning(subject, location, folder + " is not writable", remedy);
        }
    }

    private static boolean allowsExecution(Path folder) throws IOException {
        Path file = Files.createTempFile(folder, ".waggle-doctor-", "");
        try {
            return file.toFile().setExecutable(true) && Files.isExecutable(file);
        } finally {
            Files.delete(file);
        }
    }
}
