package org.waggle.driver.cli.results;

import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.export.ExportDtype;
import org.waggle.executor.model.export.ModelExport;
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
            "its base model."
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

    @Mixin
    private ModelOptions choice = new ModelOptions();

    @Override
    public void run() {
        Storage storage = Storages.open();
        Path folder = storage.qualified(out);
        ModelExport.Contents contents = adapterOnly ? ModelExport.Contents.ADAPTER_ONLY : ModelExport.Contents.MERGED;
        ModelExport export = new ModelExport(storage, folder, ExportDtype.parse(dtype), contents);
        export.check();
        InferenceModel saved = choice.read(storage, source);
        Model model = saved.model();
        model.hints().forEach(ModelOptions::printHint);
        export.write(model, saved::saveTraining);
        System.out.println(Storage.shown(folder));
    }
}
