package org.waggle.executor.model.unread;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.ShortList;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;

/** Reports the weights that a model's folder holds, but that are not part of the loaded model. */
public record UnreadWeights(Storage storage, Path folder) {
    private static final int SHOWN_FILES = 20;
    private static final int SHOWN_TENSORS = 4;

    /** A value head, which is read by the runs that have one. */
    private static final String CRITIC = "(critic/)?critic\\.safetensors";

    /** The same weights as pickles, in another precision, and in the layouts of Meta's and Mistral's own code. */
    private static final Pattern BESIDE_MODEL = Pattern.compile(
            CRITIC + "|model\\.(fp|bf)\\d+[^/]*|pytorch_model[^/]*\\.bin|consolidated[^/]*|openvino_[^/]*\\.bin");

    /**
     * The adapter in each of its formats, TRL's copy of it as the reference policy, and full weights, which the
     * adapter's reader reports.
     */
    private static final Pattern BESIDE_ADAPTER = Pattern.compile(
            CRITIC
                    + "|(ref/)?adapter_model(-\\d+-of-\\d+)?\\.\\w+|pytorch_lora_weights\\.\\w+|model(-\\d+-of-\\d+)?\\.safetensors");

    /** What changes a diffusion pipeline. Its other files are variants and single-file copies under any name. */
    private static final Pattern PIPELINE_ADDITIONS =
            Pattern.compile("(?i)(.*[/_.-])?(lora|adapter_model|learned_embeds)([/_.-].*)");

    /** Reports the weights files beside those of a full language model. */
    Optional<Warning> besideModel() {
        try (WeightFiles read = WeightFiles.open(storage, new Path(folder, WeightFiles.MODEL))) {
            return except(BESIDE_MODEL.asMatchPredicate().or(read.fileNames()::contains));
        }
    }

    /** Reports the weights files beside an adapter. */
    Optional<Warning> besideAdapter() {
        return except(BESIDE_ADAPTER.asMatchPredicate());
    }

    /** Reports the adapters and textual inversions in the folder of a diffusion pipeline. */
    Optional<Warning> besidePipeline() {
        return except(PIPELINE_ADDITIONS.asMatchPredicate().negate());
    }

    /** Reports stored tensors that the configuration does not use. As in transformers, they are not an error. */
    public List<Warning> ofTensors(List<String> unused) {
        return Stream.of(unused)
                .filter(names -> !names.isEmpty())
                .map(names -> WarningKind.UNUSED_TENSORS.of(
                        "the model %s has tensors that its config.json does not use; they are not loaded or exported: %s"
                                .formatted(Storage.shown(folder), ShortList.of(names, SHOWN_TENSORS))))
                .toList();
    }

    private Optional<Warning> except(Predicate<String> isKnown) {
        List<String> unread = new WeightsSearch(storage, folder)
                .files().stream().filter(isKnown.negate()).toList();
        return unread.isEmpty()
                ? Optional.empty()
                : Optional.of(WarningKind.UNREAD_WEIGHTS.of(
                        "the model %s has weights files that are not read: %s (%s; otherwise move them out of the folder)"
                                .formatted(Storage.shown(folder), ShortList.of(unread, SHOWN_FILES), remedy(unread))));
    }

    private String remedy(List<String> unread) {
        String suffix = "/" + WeightFiles.ADAPTER;
        return unread.stream()
                .filter(file -> file.endsWith(suffix))
                .findFirst()
                .map(file ->
                        "to apply the adapter, pass %s/%s as the model, with its base as base_model_name_or_path in its adapter_config.json"
                                .formatted(Storage.shown(folder), file.substring(0, file.length() - suffix.length())))
                .orElse(
                        "to use them, load them with the library that wrote them and save one model with save_pretrained");
    }
}
