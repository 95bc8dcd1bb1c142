package org.waggle.driver.run.journal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.ChecksummedOutput;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Step;
import org.waggle.executor.rollout.vllm.Publication;
import org.waggle.executor.rollout.vllm.Publications;

/**
 * The part of a checkpoint that {@code rollouts.staleness: 1} adds: the older policy that the next step samples from.
 * The policy is saved rather than the next batch, which may not exist if the servers have failed or the run is
 * stopping.
 */
record SamplingPolicy(RunContext context) {
    private static final String KEY = "sampling_policy";
    private static final int BUFFER_BYTES = 1 << 20;

    /**
     * Copies the sampling policy, if any, into a step's checkpoint and records it in {@code state}. Returns the copied
     * files.
     */
    List<ChecksummedFile> save(Step step, Path checkpoint, ObjectNode state) {
        Optional<Publication> next = context.servers()
                .filter(fleet -> context.recipe().rollouts().staleness() > 0 && !step.isLastOfPhase())
                .flatMap(fleet -> fleet.publications().of(step.number() + 1));
        if (next.isEmpty()) {
            return List.of();
        }
        state.set(KEY, Json.tree(next.get()));
        return copy(publications().folder(next.get().name()), checkpoint, folderName());
    }

    /** Publishes a checkpoint's sampling policy, if it has one, so that the servers sample the next step from it. */
    void restore(Manifest manifest, Path checkpoint) {
        JsonNode stored = manifest.state().path(KEY);
        if (stored.isMissingNode() || context.servers().isEmpty()) {
            return;
        }
        Publication saved = Storage.reading(checkpoint, () -> Json.as(stored, Publication.class));
        String name = publications().newName(saved.version());
        copy(new Path(checkpoint, folderName()), publications().folder(name).getParent(), name);
        publications()
                .put(
                        manifest.step() + 1,
                        new Publication(saved.version(), name, saved.probe(), saved.needsProcessedLogprobs()));
    }

    private Publications publications() {
        return context.servers().orElseThrow().publications();
    }

    private String folderName() {
        return context.specs().get(0).name() + "-sampling";
    }

    /**
     * Copies a folder's files to {@code parent/name}, each in a task, since weights never pass through the driver.
     * Skips subfolders, which hold a critic that servers do not load.
     */
    private List<ChecksummedFile> copy(Path source, Path parent, String name) {
        SerializableStorage files = new SerializableStorage(HadoopSettings.of(context.spark()));
        List<String> names = files.open().list(source).stream()
                .filter(file -> file.isFile() && !Storage.isTemporary(file.getPath()))
                .map(file -> file.getPath().getName())
                .toList();
        String from = source.toString();
        String to = parent.toString();
        return Transfers.collect(Transfers.parallelize(context.spark(), names)
                .map(file -> copyFile(files.open(), new Path(from, file), new Path(to), name + "/" + file)));
    }

    private static ChecksummedFile copyFile(Storage storage, Path source, Path parent, String name) {
        return Storage.reading(source, () -> {
            try (InputStream in = storage.fileSystem(source).open(source);
                    ChecksummedOutput out = ChecksummedOutput.create(storage, parent, name)) {
                byte[] buffer = new byte[BUFFER_BYTES];
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    out.write(ByteBuffer.wrap(buffer, 0, count));
                }
                return out.finish();
            }
        });
    }
}
