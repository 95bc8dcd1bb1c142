package org.waggle.service.store;

import java.util.List;
import java.util.function.Predicate;
import org.apache.hadoop.fs.Path;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;
import org.waggle.driver.observe.status.Submission;

/** Brings the folder of a server to today's form. The core's migration cannot, since only this plugin knows it. */
public final class ServerMigration {
    private ServerMigration() {}

    /** Uses up the ids of those folders that have a run of release 0.2.0, which kept none. */
    public static void migrate(RunDirectory directory, List<Path> folders) {
        Predicate<Path> isUsed = directory.usedFolders();
        for (Path folder : folders) {
            try {
                if (!isUsed.test(folder) && Submission.isIn(directory.catalog().storage(), folder)) {
                    directory.add(folder, 1);
                }
            } catch (RunException e) {
                LoggerFactory.getLogger(ServerMigration.class)
                        .warn("Cannot record the id of {}: {}", folder, e.getMessage());
            }
        }
    }
}
