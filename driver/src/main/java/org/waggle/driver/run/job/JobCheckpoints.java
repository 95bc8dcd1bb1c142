package org.waggle.driver.run.job;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.spi.Job;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;

/** A job's checkpoints, each of which is its state as JSON and a manifest. */
record JobCheckpoints(Storage storage, RunFolder folder, JobRecipe recipe, Lease lease) {
    static final String PHASE = "job";

    private static final String STATE = "state.json";

    /** Converts the state directly to and from JSON. An intermediate JSON tree would round floats twice. */
    private static final ObjectMapper JSON = new ObjectMapper();

    CheckpointStore store() {
        return new CheckpointStore(storage, folder.checkpoints());
    }

    Path file(int step) {
        return new Path(store().folder(step), STATE);
    }

    /** Returns the job's starting state from a step's checkpoint, which must be intact. Step 0 starts a new run. */
    Job.Start start(int step) {
        return new Start(new Seed(recipe.seed()), step == 0 ? Optional.empty() : Optional.of(storage.read(file(step))));
    }

    /** A job's state after a step. It is a copy, since a step that fails may leave the session half changed. */
    record Snapshot(int step, long updates, byte[] state) {
        static Snapshot of(MetricsLine line, Job.Session session) {
            return new Snapshot(line.step(), line.updates(), json(session.state()));
        }
    }

    void save(Snapshot snapshot) {
        int step = snapshot.step();
        CheckpointStore store = store();
        lease.check();
        store.begin(step);
        List<ChecksummedFile> files = List.of(store.write(step, STATE, snapshot.state()));
        lease.check();
        store.commit(new Manifest(
                Manifest.VERSION,
                recipe.name(),
                step,
                snapshot.updates(),
                PHASE,
                Instant.now().toString(),
                files,
                JsonNodeFactory.instance.objectNode()));
        store.prune(recipe.checkpoints().keepLast(), Set.of());
    }

    private static byte[] json(Record state) {
        try {
            return JSON.writeValueAsBytes(state);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot store " + state.getClass().getName(), e);
        }
    }

    record Start(Seed seed, Optional<byte[]> json) implements Job.Start {
        @Override
        public <S extends Record> Optional<S> state(Class<S> type) {
            try {
                return json.isEmpty() ? Optional.empty() : Optional.of(JSON.readValue(json.get(), type));
            } catch (IOException e) {
                throw RunException.input(
                        "Cannot resume: the checkpoint's %s is of another job (restore the run's original recipe.yaml)",
                        STATE);
            }
        }
    }
}
