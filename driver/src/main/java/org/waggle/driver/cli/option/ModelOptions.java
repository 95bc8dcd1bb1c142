package org.waggle.driver.cli.option;

import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.run.resolve.UnfinishedRun;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.ModelLoader;
import picocli.CommandLine.Option;

/** Options that select which checkpoint and which policy of a swarm to load, and how to quantize the model. */
public final class ModelOptions {
    @Option(
            names = "--checkpoint",
            paramLabel = "STEP",
            description = "Step of the checkpoint to load (default: the result of the run; see checkpoints.result).")
    private @Nullable Integer checkpoint;

    @Option(names = "--node", paramLabel = "NAME", description = "Swarm node whose model to load (default: the first).")
    private @Nullable String node;

    @Option(
            names = "--quantization",
            paramLabel = "TYPE",
            description =
                    "Quantization of the base model: nf4, fp4 or none (default: as it is stored, or was in training).")
    private Quantization quantization = Quantization.AUTO;

    /** Returns the requested checkpoint and node. */
    public ModelChoice choice() {
        return new ModelChoice(checkpoint, node);
    }

    /** Returns the requested checkpoint step; 0 if unset. */
    public int checkpoint() {
        return checkpoint == null ? 0 : checkpoint;
    }

    /** Reads the chosen model of a run, or the model in a folder. */
    public InferenceModel read(Storage storage, String source) {
        return loader(storage, source).read(source, choice()).in(quantization);
    }

    /** Reads a model like {@link #read}, but accepts one that can only be given token ids. */
    public InferenceModel readForIds(Storage storage, String source) {
        return loader(storage, source).readForIds(source, choice()).in(quantization);
    }

    /** Reads a model like {@link #read}, with the recipe's prompt settings, for the recipe's evaluators. */
    public Model readFor(Recipe recipe, Storage storage, String source) {
        Model model = loader(storage, source).readFor(recipe, source, choice());
        return QuantizedModels.forEvaluation(QuantizedModels.of(model, quantization), storage);
    }

    private ModelLoader loader(Storage storage, String source) {
        if (checkpoint == null) {
            UnfinishedRun.refuse(storage, source);
        }
        return new ModelLoader(storage);
    }

    /** Prints a hint to standard error, unless it {@link Warning#ofInference stops inference}. */
    public static void printHint(Warning hint) {
        System.err.println(hint.ofInference().line());
    }
}
