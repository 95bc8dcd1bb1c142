package org.waggle.service.cli;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.observe.status.RunCatalog;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle runs} for a folder. The Python package has the command for a server. */
@Command(
        name = "runs",
        description = "Lists the runs of a folder or a server, and manages those of a server.",
        footer = {
            "",
            "Examples:",
            "  waggle runs runs/",
            "  waggle runs --remote sc://localhost:15002",
            "  waggle runs log grpo-2 --follow --remote sc://localhost:15002",
            "  waggle runs cancel grpo-2 --remote sc://localhost:15002",
            "  waggle runs delete grpo-2 grpo-3 --remote sc://localhost:15002"
        })
final class RunsCommand implements Runnable {
    @Parameters(
            paramLabel = "FOLDER|ACTION ID",
            description = "A folder of runs (default: runs), or one of log, cancel and delete with ids of runs.")
    private List<String> words = new ArrayList<>();

    @Option(names = "--json", description = "Prints each run as a JSON object on a line of its own.")
    private boolean asJson;

    @Override
    public void run() {
        if (words.size() > 1) {
            throw RunException.input(
                    "Invalid command: runs takes one folder (log, cancel and delete need --remote URL)");
        }
        Storage storage = Storages.open();
        RunTable table = new RunTable(
                new RunCatalog(storage, storage.qualified(words.isEmpty() ? "runs" : words.get(0))).runs());
        System.out.print(asJson ? table.json() : table.text());
    }
}
