package org.waggle.driver.cli.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.ExclusiveCreate;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.cli.doctor.Cluster.Span;
import org.waggle.driver.cli.doctor.Machine.Round;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.LaneSpread;
import org.waggle.driver.spark.RunningCluster;

/** Checks a cluster's setup, using diagnostics from the driver and every executor. */
public final class Doctor {
    private Doctor() {}

    /**
     * Runs all checks on the cluster.
     *
     * @param beside the parent folder of runs; a test folder is created in it and then deleted
     * @param recipe a training recipe or a job recipe
     * @param need the recipe's memory estimate
     * @param log receives a line for each minute without executors
     * @return the findings in display order
     */
    public static List<Finding> examine(
            JavaSparkContext spark, Path beside, Optional<Record> recipe, Optional<RunMemory> need, Log log) {
        // This also gives all of a standalone cluster's executors the time to register.
        int executors = new RunningCluster(spark, log).size().executors();
        Storage storage = HadoopSettings.storage(spark);
        Round round = Round.begun(storage, beside);
        try {
            Cluster cluster = inspectCluster(spark, storage, round, need);
            List<String> places =
                    cluster.executors().stream().map(Answer::displayName).toList();
            List<Finding> findings = new ArrayList<>();
            ClusterCheck.ALL.forEach(check -> findings.addAll(check.findings(cluster)));
            if (!spark.isLocal() && recipe.orElse(null) instanceof Recipe training) {
                findings.add(lanes(new LaneSpread(training, spark.getConf(), executors)));
            }
            Optional<RecipeRequirements> needs = recipe.map(given -> new RecipeRequirements(spark, given));
            needs.map(RecipeRequirements::files).ifPresent(findings::addAll);
            if (!spark.isLocal()) {
                findings.add(FolderProbe.TEMPORARY.run("driver"));
            }
            findings.addAll(Probe.onExecutors(spark, probes(needs)));
            findings.addAll(DeviceTests.run(spark, places));
            return findings;
        } finally {
            round.end(storage);
        }
    }

    private static Finding lanes(LaneSpread spread) {
        return spread.advice()
                .map(advice -> Finding.warning("lanes", "cluster", spread.found(), advice))
                .orElse(Finding.ok("lanes", "cluster", spread.found()));
    }

    private static List<Probe> probes(Optional<RecipeRequirements> needs) {
        List<Probe> probes = new ArrayList<>(List.of(FolderProbe.values()));
        Stream.of(CoreLibrary.values()).map(LibraryProbe::new).forEach(probes::add);
        needs.stream().flatMap(RecipeRequirements::probes).forEach(probes::add);
        return probes;
    }

    private static Cluster inspectCluster(
            JavaSparkContext spark, Storage storage, Round round, Optional<RunMemory> need) {
        // The first query loads libraries. The second is fast, so it bounds the clock skew tightly.
        EveryExecutor.runOnEach(spark, () -> Machine.here(round));
        long from = System.currentTimeMillis();
        List<Answer<Machine>> answers = EveryExecutor.runOnEach(spark, () -> Machine.here(round));
        Span span = new Span(from, System.currentTimeMillis());
        Machine driver = Machine.here(round);
        return new Cluster(
                spark.getConf(),
                spark.isLocal(),
                driver,
                answers,
                span,
                round.left(storage),
                ExclusiveCreate.weakness(storage, new Path(round.folder())),
                need);
    }
}
