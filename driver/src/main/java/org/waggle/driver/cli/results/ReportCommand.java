package org.waggle.driver.cli.results;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.journal.Reports;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle report}: writes the report of a run, finished or not, or the page of a folder of runs. */
@Command(
        name = "report",
        description = {
            "Generates report.html in a run folder, or in a folder of runs.",
            "The runs may still be in progress."
        })
public final class ReportCommand implements Runnable {
    @Parameters(index = "0", paramLabel = "RUN", description = "Run folder, or a folder of runs.")
    private String run = "";

    @Option(
            names = "--compare",
            split = ",",
            paramLabel = "ID",
            description = "Up to six runs of the folder, whose curves and settings are shown side by side.")
    private List<String> compared = new ArrayList<>();

    @Override
    public void run() {
        Storage storage = Storages.open();
        if (!Storages.folders().isRun(run) || !compared.isEmpty()) {
            System.out.println(Storage.shown(new FolderPage(storage, storage.qualified(run)).write(compared)));
            return;
        }
        RunFolder folder = Storages.folders().open(run);
        Reports.write(storage, folder, Reports.lines(storage, folder));
        System.out.println(Storage.shown(folder.report()));
    }
}
