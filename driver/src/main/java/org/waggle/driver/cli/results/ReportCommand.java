package org.waggle.driver.cli.results;

import java.util.concurrent.Callable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.journal.Reports;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code waggle report}: writes the report of a run, finished or not. */
@Command(
        name = "report",
        description = {"Generates report.html in a run folder.", "The run may still be in progress."})
public final class ReportCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "RUN", description = "Run folder.")
    private String run = "";

    @Override
    public Integer call() {
        Storage storage = Storages.open();
        RunFolder folder = Storages.folders().open(run);
        Reports.write(storage, folder, Reports.lines(storage, folder));
        System.out.println(Storage.shown(folder.report()));
        return 0;
    }
}
