package org.waggle.driver.cli.results;

import java.util.concurrent.Callable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.report.audit.Audit;
import org.waggle.driver.report.audit.AuditReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle audit}: verifies a run's integrity from its files alone. */
@Command(
        name = "audit",
        description = {
            "Verifies a finished or running run from its files, without Spark.",
            "Validates checkpoint checksums, and that the ledger, metrics and rollouts",
            "agree: no step or group was lost or trained on twice. Exits with code 1 if it",
            "finds an inconsistency."
        },
        footer = {"", "Example:", "  waggle audit runs/arithmetic-grpo --json"})
public final class AuditCommand implements Callable<Integer> {
    private static final int FOUND = 1;

    @Parameters(
            index = "0",
            paramLabel = "RUN",
            description = "Run folder, or a series folder to audit all of its runs.")
    private String run = "";

    @Option(names = "--json", description = "Prints the result as JSON.")
    private boolean json;

    @Override
    public Integer call() {
        Storage storage = Storages.open();
        boolean isClean = true;
        for (RunFolder folder : Storages.folders().all(run)) {
            AuditReport report = new Audit(storage, folder).run();
            System.out.print(json ? report.json() : report.text());
            isClean &= report.isClean();
        }
        return isClean ? 0 : FOUND;
    }
}
