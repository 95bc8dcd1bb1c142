package org.waggle.driver.cli.results;

import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.executor.model.export.ExportDtype;
import org.waggle.executor.model.export.ModelExport;
import org.waggle.executor.model.export.ServingFiles;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle export}: exports a run's model or an adapter in Hugging Face format. */
@Command(
        name = "export",
        description = {
            "Exports a model in Hugging Face format.",
            "By default, writes the float32 master weights, and merges a LoRA adapter into",
            "its base model. The chat template gets the prompt format of training."
        },
        footer = {"", "Example: waggle export runs/smollm2-dpo --out models/smollm2-dpo"})
public final class ExportCommand implements Runnable {
    @Parameters(
            index = "0",
            paramLabel = "RUN|DIR",
            description = "A model or LoRA adapter (folder or Hub id), or a run folder (uses its final model).")
    private String source = "";

    @Option(names = "--out", required = true, paramLabel = "DIR", description = "Output folder; must not exist.")
    private String out = "";

    @Option(
            names = "--dtype",
            paramLabel = "TYPE",
            description =
                    "float32 (default), bfloat16, float16, or base for that of the model that training started from.")
    private String dtype = "float32";

    @Option(names = "--adapter-only", description = "Write the LoRA adapter in PEFT's format instead of merging it.")
    private boolean adapterOnly;

    @Option(
            names = "--text-adapter",
            description = "As --adapter-only, but for a multimodal Qwen3.5 that is loaded with AutoModelForCausalLM.")
    private boolean textAdapter;

    @Mixin
    private ModelOptions choice = new ModelOptions();

    @Override
    public void run() {
        Storage storage = Storages.open();
        Path folder = storage.qualified(out);
        ModelExport export = new ModelExport(storage, folder, ExportDtype.parse(dtype), contents());
        export.check();
        InferenceModel saved = choice.read(storage, source);
        saved.model().hints().forEach(ModelOptions::printHint);
        ServingFiles serving = saved.export(export, saved.trainingFiles());
        serving.hints().forEach(ModelOptions::printHint);
        if (serving.needsMultimodalClass()) {
            System.err.printf(
                    "note: load the adapter with PEFT's %s, or its base with AutoModelForImageTextToText%n",
                    serving.peftClass());
        }
        System.out.println(Storage.shown(folder));
    }

    private ModelExport.Contents contents() {
        if (textAdapter) {
            return ModelExport.Contents.TEXT_ADAPTER;
        }
        return adapterOnly ? ModelExport.Contents.ADAPTER_ONLY : ModelExport.Contents.MERGED;
    }
}
