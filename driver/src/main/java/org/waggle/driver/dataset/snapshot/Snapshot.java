package org.waggle.driver.dataset.snapshot;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;

import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.storage.StorageLevel;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Split;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.decontamination.Contamination;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.reader.SmallBatches;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.snapshot.SnapshotManifest.Part;
import org.waggle.driver.dataset.source.DataFiles;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.QueriedRollouts;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.validation.DataRules;
import org.waggle.driver.dataset.validation.MisspeltColumns;
import org.waggle.driver.dataset.validation.ObservedSchema;
import org.waggle.driver.dataset.validation.ProblemKeys;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowContent;
import org.waggle.driver.dataset.validation.RowSplit;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.driver.dataset.validation.RowValidator;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.files.CountedParquet;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Decontamination;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.SavedLimits;

/**
 * Converts a dataset into a snapshot: problems sorted by question hash, in separate files for each bucket and split.
 * Writing takes one shuffle, and the driver receives only counts and file names.
 *
 * @param settings the recipe's task settings
 * @param model the model whose tokenizer measures lengths, or null to skip length checks
 * @param required the recipe's requirements on rows
 * @param observed collects the columns of the rows
 * @param sample the training rows to read; if it leaves some out, large held-out sets are sampled too
 * @param split divides the training data
 * @param environmentRows is shared by the copies of a writer
 */
public record Snapshot(
        JavaSparkContext spark,
        RowTask settings,
        @Nullable ModelSpec model,
        RequiredColumns required,
        ObservedSchema observed,
        RowSample sample,
        RowSplit split,
        EnvironmentRows environmentRows) {
    private static final long BUCKET_BYTES = 128L << 20;

    /** Creates a writer of all rows that has observed no columns yet. */
    public Snapshot(JavaSparkContext spark, RowTask settings, @Nullable ModelSpec model, RequiredColumns required) {
        this(
                spark,
                settings,
                model,
                required,
                ObservedSchema.on(spark),
                RowSample.ALL,
                HeldOutCutoff.initial(settings.heldOut(), required.consumers(), RowSample.ALL),
                new EnvironmentRows());
    }

    /** Returns a writer of the given rows that has observed no columns yet. */
    Snapshot of(RowSample rows) {
        RowSplit initial = HeldOutCutoff.initial(settings.heldOut(), required.consumers(), rows);
        return with(ObservedSchema.on(spark), rows, initial);
    }

    Snapshot with(ObservedSchema columns, RowSample rows, RowSplit rule) {
        return new Snapshot(spark, settings, model, required, columns, rows, rule, environmentRows);
    }

    /** Returns a writer with another split that has observed no columns yet. */
    public Snapshot splitBy(RowSplit other) {
        return with(ObservedSchema.on(spark), sample, other);
    }

    /** Returns this writer, with the conversations in one split that are equal up to a number of replies. */
    Snapshot byOpenings(int replies) {
        RowSplit whole = new RowSplit(
                split.cutoff(), split.marks(), spark.sc().longAccumulator(), replies, split.seen(), split.byQuestion());
        return with(observed, sample, whole);
    }

    /** Writes the snapshot of all files into a folder, and its manifest last. */
    public SnapshotManifest write(Path folder) {
        DataOrigin all = origins().all(settings);
        requireTrainable();
        boolean isHashed = split.cutoff() > 0 || settings.heldOut() instanceof HeldOut.Count;
        // A series keeps to whole prompts: its later runs must put each on the side where its first did.
        RowSplit rule = isHashed && !new FramedRows(this, all).differByFrame() ? split.ofQuestions() : split;
        SnapshotManifest manifest = new HeldOutCutoff(with(observed, sample, rule), all).writeAll(folder);
        manifest.write(storage(), folder);
        return checked(manifest, all);
    }

    /** Rejects configured column names that no row has. */
    SnapshotManifest checked(SnapshotManifest manifest, DataOrigin origin) {
        List<String> empty = unseenColumns(manifest);
        if (!empty.isEmpty()) {
            new MisspeltColumns(Source.open(session(), settings, origin, Source.Selection.ALL), settings).refuse(empty);
        }
        return manifest;
    }

    /** Returns the roles whose columns none of the rows had. */
    List<String> unseenColumns(SnapshotManifest manifest) {
        long problems = manifest.counts().entrySet().stream()
                .filter(count -> count.getKey().isKept())
                .mapToLong(Map.Entry::getValue)
                .sum();
        return manifest.absent().entrySet().stream()
                .filter(column -> column.getValue() == problems)
                .map(Map.Entry::getKey)
                .filter(role -> observed.merged()
                        .sample(settings.columns().getOrDefault(role, role))
                        .isMissingNode())
                .toList();
    }

    /** Rejects files that the recipe cannot train on, whatever their rows hold. */
    void requireTrainable() {
        if (settings instanceof Dataset files && !required.consumers().phases().isEmpty()) {
            new DataFiles(storage(), files.format()).requireTrainingFiles(files.path());
            rules().ifPresent(rules -> rules.requireCompletions(storage(), files));
        }
    }

    /** Writes the rows, a second time if some turn out to be marked, and returns their manifest without storing it. */
    SnapshotManifest writeData(Path folder, DataOrigin trained, Optional<EarlierRows> before) {
        SnapshotManifest first =
                SmallBatches.during(session(), settings, () -> writeFiles(storage(), folder, trained, before));
        Set<RowStatus> found = new HashSet<>(first.counts().keySet());
        if (found.size() == 1 && before.filter(EarlierRows::hasUnmarked).isPresent()) {
            // A night that brings only test rows does not show that all rows of a series have that mark.
            found.add(RowStatus.TRAIN);
        }
        return split.after(found)
                .map(marked -> splitBy(marked).replace(first, folder, trained, before))
                .orElse(first);
    }

    /** As {@link #writeData}, in place of files that were split otherwise. */
    SnapshotManifest replace(SnapshotManifest written, Path folder, DataOrigin trained, Optional<EarlierRows> before) {
        written.parts().forEach(part -> storage().delete(new Path(folder, part.file())));
        return writeData(folder, trained, before);
    }

    private SnapshotManifest writeFiles(Storage storage, Path folder, DataOrigin given, Optional<EarlierRows> before) {
        DataOrigin trained = guarded(given);
        List<DataOrigin> heldOut = origins().heldOut(settings);
        List<DataOrigin> all =
                Stream.concat(Stream.of(trained), heldOut.stream()).toList();
        storage.makeFolder(folder);
        List<String> fileSummary =
                settings instanceof Dataset files ? content().files(storage, files, trained, heldOut) : List.of();
        int buckets = buckets(all);
        List<Row> summaries =
                ReadFailure.translating(settings.path(), () -> writeBuckets(trained, heldOut, before, buckets, folder));
        SnapshotManifest manifest = manifest(
                summaries,
                new SetSnapshots(this, folder).replacingHeldOut(new BucketSummaries(summaries).parts()),
                all,
                fileSummary);
        new CountedParquet(storage, folder)
                .requireWritten(
                        manifest.parts().stream()
                                .map(part -> new Path(folder, part.file()))
                                .toList(),
                        manifest.parts().stream().mapToLong(Part::rows).sum());
        if (model != null && model.shape() instanceof TextShape text) {
            observed.limits(settings, text.maxPositions()).ifPresent(new SavedLimits(storage, folder)::write);
        }
        return manifest;
    }

    DataOrigin guarded(DataOrigin given) {
        return QueriedRollouts.guarded(given, settings, required.consumers().phases())
                .only(given.choice());
    }

    private List<Row> writeBuckets(
            DataOrigin trained, List<DataOrigin> heldOut, Optional<EarlierRows> before, int buckets, Path folder) {
        org.apache.spark.sql.Dataset<Row> rows = validatedRows(trained, false, buckets);
        for (DataOrigin set : heldOut) {
            rows = rows.union(validatedRows(set, true, buckets));
        }
        rows = new ReservedQuestions(this, trained).removedFrom(rows);
        rows = before.isEmpty() ? rows : rows.union(before.get().validated(this, buckets));
        return settings.decontaminate() instanceof Decontamination.NGrams grams
                ? decontaminated(rows, grams, buckets, folder)
                : written(rows, buckets, folder);
    }

    private List<Row> decontaminated(
            org.apache.spark.sql.Dataset<Row> rows, Decontamination.NGrams grams, int buckets, Path folder) {
        // Persisted because the rows are scanned three times, and each scan would tokenize them again.
        org.apache.spark.sql.Dataset<Row> kept = rows.persist(StorageLevel.DISK_ONLY());
        try {
            org.apache.spark.sql.Dataset<Row> heldOut = kept.where(col(ValidatedRows.HELD_OUT))
                    .union(new EvaluationQuestions(this).rows(grams.benchmarks()));
            return written(new Contamination(grams).marked(kept, heldOut), buckets, folder);
        } finally {
            kept.unpersist();
        }
    }

    Storage storage() {
        return HadoopSettings.storage(spark);
    }

    DataOrigins origins() {
        return new DataOrigins(session(), storage());
    }

    org.apache.spark.sql.Dataset<Row> validatedRows(DataOrigin origin, boolean heldOut, int buckets) {
        Source source = source(origin, heldOut);
        observed.declare(List.of(source.types().fieldNames()));
        RowSample taken = heldOut && !sample.isAll() ? RowSample.of(origin, () -> source) : sample;
        return taken.from(source.rows())
                .mapPartitions(validator(source, origin, heldOut, buckets), Encoders.row(ValidatedRows.SCHEMA));
    }

    RowValidator validator(Source source, DataOrigin origin, boolean heldOut, int buckets) {
        return validator(source, origin, heldOut, buckets, environmentRows.keys(this));
    }

    RowValidator validator(Source source, DataOrigin origin, boolean heldOut, int buckets, ProblemKeys keys) {
        return new RowValidator(
                settings,
                content().decoder(storage(), settings, required, source, origin),
                model == null ? null : Transfers.broadcast(spark, model),
                hadoop(),
                required,
                keys,
                heldOut,
                split,
                buckets,
                observed);
    }

    Source source(DataOrigin origin, boolean heldOut) {
        return Source.open(session(), settings, origin, selection(heldOut));
    }

    private Source.Selection selection(boolean heldOut) {
        Source.Selection needed = required.consumers().selection(settings);
        boolean isSurveyed = !heldOut && rules().filter(DataRules::surveysRows).isPresent();
        return needed == Source.Selection.WITH_ROLE && isSurveyed ? Source.Selection.WITH_PREVIEW : needed;
    }

    private Optional<DataRules> rules() {
        return Optional.ofNullable(model).map(spec -> DataRules.of(settings, required, spec));
    }

    private RowContent content() {
        return rules().map(DataRules::content).orElseGet(() -> RowContent.of(settings));
    }

    List<Row> written(org.apache.spark.sql.Dataset<Row> rows, int buckets, Path folder) {
        spark.sc().setJobDescription("data");
        return rows.repartition(buckets, lit(PartitionKeys.of(buckets)).apply(col(ValidatedRows.BUCKET)))
                .sortWithinPartitions(
                        col(ValidatedRows.QUESTION), col(ValidatedRows.HELD_OUT).desc(), col(ValidatedRows.CONTENT))
                .mapPartitions(writer(folder), Encoders.row(BucketFiles.SUMMARY_SCHEMA))
                .collectAsList();
    }

    private BucketWriter writer(Path folder) {
        Map<RowStatus, Packer> packers = new EnumMap<>(RowStatus.class);
        for (Split split : Split.values()) {
            Packing packing = settings.preprocessing().packingOf(split);
            if (packing != Packing.NONE && model != null && required.reply()) {
                int longest = settings.maxTokensWithin(model.text().maxPositions());
                packers.put(
                        split == Split.TRAIN ? RowStatus.TRAIN : RowStatus.HELD_OUT,
                        new Packer(packing, settings.maxTokens(), longest));
            }
        }
        return new BucketWriter(
                hadoop(),
                folder.toString(),
                settings.preprocessing() instanceof Preprocessing.Standard,
                packers,
                ScanProgress.counter(spark, "stored"));
    }

    private SnapshotManifest manifest(
            List<Row> summaries, List<Part> parts, List<DataOrigin> sources, List<String> fileSummary) {
        BucketSummaries buckets = new BucketSummaries(summaries);
        SortedMap<RowStatus, Long> counts = buckets.counts();
        ColumnSummary columns = new ColumnSummary(settings, required, observed.merged());
        return new SnapshotManifest(
                SnapshotManifest.VERSION,
                settings.toString(),
                counts,
                parts,
                sources.stream().flatMap(source -> source.files().stream()).toList(),
                buckets.dropped(RowLocation.resolver(spark)),
                buckets.absent(),
                Stream.of(
                                fileSummary,
                                columns.lines(content()),
                                observed.rewardLines(settings),
                                lengths(summaries),
                                notes())
                        .flatMap(List::stream)
                        .toList(),
                columns.sourceColumns(),
                warnings(sources, counts),
                observed.longestTokens());
    }

    private List<Warning> warnings(List<DataOrigin> sources, Map<RowStatus, Long> counts) {
        String benchmarks = settings.decontaminate() instanceof Decontamination.NGrams grams ? grams.benchmarks() : "";
        return Stream.of(
                        sources.stream()
                                .flatMap(source -> source.warnings().stream())
                                .distinct()
                                .toList(),
                        new EvaluationQuestions(this).warnings(benchmarks),
                        observed.warnings(settings, required, rules(), RowLocation.resolver(spark)),
                        rules().map(rules -> rules.columnHints(observed.merged()))
                                .orElse(List.of()),
                        rules().map(rules -> rules.fileHints(storage(), sources))
                                .orElse(List.of()),
                        new DropWarnings(settings, counts, observed.lostText(settings)).all())
                .flatMap(List::stream)
                .toList();
    }

    private List<String> notes() {
        return rules().map(rules -> rules.notes(observed.merged())).orElse(List.of());
    }

    private List<String> lengths(List<Row> summaries) {
        return model == null ? List.of() : new LengthSummary(settings, required, model, summaries).lines();
    }

    int buckets(List<DataOrigin> origins) {
        long bytes = origins.stream().mapToLong(DataOrigin::bytes).sum();
        return sample.isAll() ? (int) (bytes / BUCKET_BYTES) + 1 : 1;
    }

    private SerializableStorage hadoop() {
        return new SerializableStorage(HadoopSettings.of(spark));
    }

    SparkSession session() {
        return SparkSession.builder().getOrCreate();
    }
}
