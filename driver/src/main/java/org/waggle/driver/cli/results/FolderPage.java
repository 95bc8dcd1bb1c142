package org.waggle.driver.cli.results;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.progress.Shell;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.report.RunsPage;
import org.waggle.driver.run.journal.Reports;

/** The page of a folder of runs, whose links lead to the files of those runs. */
record FolderPage(Storage storage, Path root) implements RunsPage.Links {
    /** Writes the page, and the reports that are missing or out of date. Returns the page's path. */
    Path write(List<String> compared) {
        List<RunStatus> runs = new RunCatalog(storage, root).runs();
        if (runs.isEmpty()) {
            throw RunException.input(
                    "Cannot read %s: it is not a run folder, and has no runs in it (recipe.yaml is missing)", root);
        }
        String html = new RunsPage(runs, this).html(Reports.comparison(storage, runs, compared));
        Path page = new Path(root, "report.html");
        storage.replace(page, html.getBytes(StandardCharsets.UTF_8));
        return page;
    }

    @Override
    public Optional<String> report(RunStatus run) {
        RunFolder folder = folder(run);
        try {
            if (storage.writtenMillis(folder.metrics()).orElse(0)
                    > storage.writtenMillis(folder.report()).orElse(0)) {
                Reports.write(storage, folder, Reports.lines(storage, folder));
            }
        } catch (RunException e) {
            System.err.println("note: the report of %s was not updated: %s".formatted(run.id(), e.getMessage()));
        }
        return link(run, folder.report());
    }

    @Override
    public Optional<String> log(RunStatus run) {
        return link(run, folder(run).log());
    }

    @Override
    public Optional<String> choosingCommand() {
        return Optional.of(Shell.waggle("report", Storage.shown(root), "--compare", "RUN,RUN"));
    }

    private RunFolder folder(RunStatus run) {
        return new RunFolder(storage.qualified(run.folder()));
    }

    private Optional<String> link(RunStatus run, Path file) {
        URI uri = root.toUri().relativize(file.toUri());
        // Without the dot, a name with a colon would be read as a scheme.
        return run.state() != null && storage.exists(file)
                ? Optional.of((uri.isAbsolute() ? "" : "./") + uri.toASCIIString())
                : Optional.empty();
    }
}
