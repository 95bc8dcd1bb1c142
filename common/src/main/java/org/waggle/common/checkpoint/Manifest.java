package org.waggle.common.checkpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Json;

/**
 * The contents of {@code manifest.json}, which lists a checkpoint's files and is written last to commit it.
 *
 * @param version format version
 * @param run name of the run
 * @param step global step after which the checkpoint was saved, from 0
 * @param updates optimizer updates so far
 * @param phase name of the phase at that step
 * @param created creation time in ISO 8601
 * @param files all files of the checkpoint except the manifest
 * @param state other state needed to resume, as arbitrary JSON
 */
public record Manifest(
        int version,
        String run,
        int step,
        long updates,
        String phase,
        String created,
        List<ChecksummedFile> files,
        JsonNode state) {
    /** The version that is written, and the only one that is read. */
    public static final int VERSION = 1;

    /** The key under which {@code state} stores {@link #resultStep}. */
    public static final String RESULT = "result";

    private static final String RECOVERY = "recovery";
    private static final String UNEVALUATED = "awaits_evaluation";

    public Manifest {
        files = List.copyOf(files);
    }

    /**
     * Returns a copy marked as a recovery checkpoint. The recipe does not schedule such a checkpoint, and it is kept
     * only while it is the newest.
     */
    public Manifest forRecovery() {
        ObjectNode marked = state.deepCopy();
        return withState(marked.put(RECOVERY, true));
    }

    /** Returns a copy that {@link #awaitsEvaluation}. */
    public Manifest beforeEvaluation() {
        ObjectNode marked = state.deepCopy();
        return withState(marked.put(UNEVALUATED, true));
    }

    /** Returns a copy that is a regular checkpoint of a step that has ended. */
    public Manifest afterEvaluation() {
        ObjectNode marked = state.deepCopy();
        return withState(marked.remove(List.of(UNEVALUATED, RECOVERY)));
    }

    /** Returns whether the run failed after this step's updates, so that resuming begins with the step's evaluation. */
    public boolean awaitsEvaluation() {
        return state.path(UNEVALUATED).asBoolean();
    }

    /** Returns the last step that has nothing left to do. */
    public int endedStep() {
        return awaitsEvaluation() ? step - 1 : step;
    }

    /** Returns this manifest with another state. */
    public Manifest withState(JsonNode other) {
        return new Manifest(version, run, step, updates, phase, created, files, other);
    }

    /**
     * Returns whether this is a recovery checkpoint; see {@link #forRecovery}. The name avoids the prefix {@code is},
     * which would make Jackson serialize the result.
     */
    public boolean onlyForRecovery() {
        return state.path(RECOVERY).asBoolean();
    }

    /**
     * Returns the step of the run's result as of this checkpoint: the best step so far if {@code checkpoints.result}
     * asks for that in its phase, else this checkpoint's step.
     */
    public int resultStep() {
        return state.path(RESULT).asInt(step);
    }

    byte[] toJson() {
        return Json.page(this);
    }

    /**
     * Reads a manifest.
     *
     * @param folder the checkpoint's folder, for messages
     * @throws RunException if it is damaged or of another version
     */
    static Manifest parse(String folder, byte[] json) {
        try {
            JsonNode node = Json.parse(json);
            int version = node.path("version").asInt();
            if (version > VERSION) {
                throw RunException.input(
                        "Cannot read checkpoint %s: its manifest has version %d (this Waggle reads"
                                + " version %d; upgrade Waggle)",
                        folder, version, VERSION);
            }
            return Json.as(node, Manifest.class);
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read checkpoint %s: its manifest is corrupt " + CheckpointStore.REMEDY, folder);
        }
    }
}
