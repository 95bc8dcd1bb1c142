package org.waggle.executor.model.unread;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Finds the files with weights in a model's folder and its subfolders. It leaves out what is known to add nothing to
 * the model: conversions for other runtimes, the state and history of the training that produced it, and other models.
 */
record WeightsSearch(Storage storage, Path folder) {
    // The folder may also hold a dataset, and be on an object store.
    private static final int MAX_DEPTH = 4;
    private static final int MAX_FOLDERS = 50;
    private static final int MAX_ENTRIES = 2000;
    private static final int MAX_CONFIG_BYTES = 1 << 20;

    private static final Pattern WEIGHTS = Pattern.compile("[^.].*\\.(safetensors|bin|pt|pth|ckpt|npz|distcp)");

    /** What transformers' Trainer, Accelerate and verl save for resuming. */
    private static final Pattern TRAINING_STATE = Pattern.compile(
            "(training_args|optimizer|scheduler|scaler|sampler|rng_state|user_content|(optim|extra_state)_world_size)(_\\w+)?\\.\\w+");

    private static final Pattern CONVERSIONS = Pattern.compile("onnx|openvino|coreml|metal|original");

    /** The checkpoints of Trainer and DeepSpeed, and the models that {@code waggle.trl} started from or replaced. */
    private static final Pattern HISTORY = Pattern.compile(
            "(tmp-)?checkpoint-\\d+|last-checkpoint|global_step\\d+|(from-memory|replaced)-\\p{XDigit}+");

    /** Returns the files' paths relative to the folder, those nearest to it first. */
    List<String> files() {
        List<String> found = new ArrayList<>();
        Deque<Place> places = new ArrayDeque<>(List.of(new Place(folder, "", 0)));
        for (int searched = 0; searched < MAX_FOLDERS && !places.isEmpty(); searched++) {
            Place place = places.remove();
            for (FileStatus entry : entries(place)) {
                String name = entry.getPath().getName();
                if (!entry.isDirectory() && isWeights(name)) {
                    found.add(place.prefix() + name);
                } else if (entry.isDirectory() && place.depth() < MAX_DEPTH && isSearched(entry.getPath())) {
                    places.add(new Place(entry.getPath(), place.prefix() + name + "/", place.depth() + 1));
                }
            }
        }
        return found;
    }

    private record Place(Path path, String prefix, int depth) {}

    /** Lists a folder. A subfolder that holds a run or another model counts as empty. */
    private List<FileStatus> entries(Place place) {
        try {
            return place.depth() > 0 && standsAlone(place.path())
                    ? List.of()
                    : storage.listSome(place.path(), MAX_ENTRIES);
        } catch (RunException e) {
            if (e.kind() == FailureKind.STOPPED) {
                throw e;
            }
            // Reading a model needs no permission to list its folders.
            return List.of();
        }
    }

    /** An adapter is an addition to a full model, but only an alternative to another adapter. */
    private boolean standsAlone(Path subfolder) {
        Path config = new Path(subfolder, Tokenizer.MODEL_FILE);
        if (storage.exists(new Path(subfolder, AdapterConfig.FILE))) {
            return storage.exists(new Path(folder, AdapterConfig.FILE));
        }
        return storage.exists(new RunFolder(subfolder).recipe())
                || storage.exists(new Path(subfolder, "model_index.json"))
                || (storage.exists(config)
                        && new String(storage.read(config, MAX_CONFIG_BYTES), UTF_8).contains("\"model_type\""));
    }

    private static boolean isWeights(String name) {
        return WEIGHTS.matcher(name).matches() && !TRAINING_STATE.matcher(name).matches();
    }

    private boolean isSearched(Path subfolder) {
        String name = subfolder.getName();
        return !name.startsWith(".")
                && !CONVERSIONS.matcher(name).matches()
                && !HISTORY.matcher(name).matches();
    }
}
