package org.waggle.flow.folder;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelFormat;
import org.waggle.flow.network.PartReader;

/** The folders that diffusers' {@code save_pretrained} writes for a pipeline. */
public final class DiffusersFormat implements ModelFormat {
    @Override
    public String marker() {
        return ModelIndex.FILE;
    }

    @Override
    public boolean recognizes(ModelFolder folder) {
        return true;
    }

    @Override
    public List<String> metadata() {
        return List.of("*config.json", "*.safetensors.index.json", "tokenizer/*", "tokenizer_2/*");
    }

    @Override
    public List<String> files(ModelFolder folder) {
        PartReader reader = new PartReader(folder, Optional.empty());
        ModelIndex index = new ModelIndex(reader);
        WeightVariants variants = new WeightVariants(folder, index);
        return Stream.of(
                        Stream.of(ModelIndex.FILE),
                        index.smallFiles().stream().map(index::stored),
                        index.networks().stream().flatMap(name -> reader.weightFiles(variants.file(name)).stream()),
                        SafetyChecker.of(reader, index).stream().flatMap(SafetyChecker::files))
                .flatMap(files -> files)
                .toList();
    }

    @Override
    public List<String> alternatives(ModelFolder folder) {
        ModelIndex index = new ModelIndex(new PartReader(folder, Optional.empty()));
        List<String> variants = new WeightVariants(folder, index).patternsOfMissing();
        Stream<String> checker = Stream.of(variants.isEmpty() ? SafetyChecker.WEIGHTS : SafetyChecker.HALF)
                .filter(any -> index.namesSafetyChecker());
        return Stream.concat(variants.stream(), checker).toList();
    }

    @Override
    public Optional<String> objection(ModelFolder path) {
        return PartialModels.describe(path);
    }

    @Override
    public Model open(ModelFolder folder, String name, Optional<Seed> random) {
        return new PipelineReader(new PartReader(folder, random)).model(name);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
