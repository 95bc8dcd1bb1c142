package org.waggle.service.call;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.util.ShutdownHookManager;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.table.ModelWarnings;
import org.waggle.driver.table.RunTables;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.store.RolloutReader;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.model.ModelOrigin;
import org.waggle.executor.model.RunFolders;
import org.waggle.service.page.ServerPage;
import org.waggle.service.run.JobOutput;
import org.waggle.service.run.RunQueries;

/** What run folders hold. */
record RunCalls(Caller caller) {
    List<RunStatus> list() {
        return caller.runs().list();
    }

    RunStatus status(String id) {
        RunQueries runs = caller.runs();
        return runs.status(runs.find(id));
    }

    JobOutput.Portion log(String id, int offset) {
        RunQueries runs = caller.runs();
        return runs.log(runs.find(id), offset);
    }

    void delete(String id) {
        caller.service().delete(caller.storage(), id);
    }

    /** Returns the URL of a run's report, for a client that knows the server by a host name; null without a page. */
    @Nullable
    String page(String host, String id) {
        return ServerPage.url(host)
                .map(list -> list + ServerPage.link(ServerPage.REPORT, id))
                .orElse(null);
    }

    Dataset<Row> metrics(String run) {
        return new RunTables(caller.spark(), run).metrics();
    }

    Dataset<Row> rollouts(String run) {
        return new RunTables(caller.spark(), run).rollouts();
    }

    Dataset<Row> evaluations(String run) {
        return new RunTables(caller.spark(), run).evaluations();
    }

    Dataset<Row> turns(String run) {
        return new RunTables(caller.spark(), run).turns();
    }

    String report(String run) {
        return TableTraining.page(caller.spark(), run);
    }

    List<?> samples(String run, int step) {
        return new RolloutReader(new RolloutTable(caller.storage(), folder(run).rollouts()))
                .samples(step, Integer.MAX_VALUE);
    }

    /** Returns the steps that have a complete checkpoint, in ascending order. */
    List<Integer> checkpoints(String run) {
        return new CheckpointStore(caller.storage(), folder(run).checkpoints())
                .list().stream().map(Manifest::step).toList();
    }

    /** Returns the paths of the stored Python code. Only its recipe makes a folder a run. */
    List<String> code(String run) {
        Storage storage = caller.storage();
        return storage.exists(folder(run).recipe())
                ? storage.list(folder(run).code()).stream()
                        .map(file -> file.getPath().toString())
                        .filter(path -> path.endsWith(".zip"))
                        .toList()
                : List.of();
    }

    List<RunWarning> warnings(String run) {
        return new ModelWarnings(caller.storage(), run).read();
    }

    /** Records in a saved model's folder the run that trained it, and the names of that run's warnings. */
    void recordIn(String run, String model) {
        Path saved = caller.path(model);
        new ModelWarnings(caller.storage(), run).copyTo(saved);
        ModelOrigin.files(caller.path(run).toString())
                .forEach((name, text) ->
                        caller.storage().replace(new Path(saved, name), text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the values of a run's recipe by dotted key, without secrets. */
    Map<String, String> recipeKeys(String run) {
        return RecipeKeys.of(run, new StoredRun(caller.storage(), folder(run)).text(PhasePlugin.components()));
    }

    boolean hasEnvironment(String run) {
        return EnvironmentSpec.typeOfRun(new RunFolders(caller.storage()), run).isPresent();
    }

    /**
     * Returns the run, or if it lies in a folder that is about to be overwritten, a temporary copy of its environment.
     */
    String keepEnvironment(String run, String doomed) throws IOException {
        if (!RunTables.isInside(caller.spark(), run, doomed)) {
            return run;
        }
        String kept = "file:" + Files.createTempDirectory("waggle-environment-");
        ShutdownHookManager.registerShutdownDeleteDir(new File(caller.path(kept).toUri()));
        new RunTables(caller.spark(), run).copyEnvironment(kept);
        return kept;
    }

    private RunFolder folder(String run) {
        return new RunFolder(caller.path(run));
    }
}
