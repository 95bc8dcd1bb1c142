package org.waggle.vision;

import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.prompt.image.VisionPlugin;
import org.waggle.vision.family.Gemma3;
import org.waggle.vision.family.Idefics3;
import org.waggle.vision.family.Qwen25Vl;
import org.waggle.vision.family.Qwen3Vl;
import org.waggle.vision.processor.ModelFiles;

/** The built-in families of vision-language models. */
public final class TowerPlugin implements VisionPlugin {
    private static final Map<String, Function<ModelFiles, Vision>> FAMILIES = Map.of(
            "idefics3", Idefics3::of,
            "smolvlm", Idefics3::of,
            "qwen2_5_vl", Qwen25Vl::of,
            "qwen3_vl", Qwen3Vl::of,
            "qwen3_5", Qwen3Vl::ofQwen35,
            "qwen3_5_moe", Qwen3Vl::ofQwen35,
            "gemma3", Gemma3::of);

    @Override
    public void register(ComponentRegistry registry) {
        // A model's type selects its family, so recipes name nothing here.
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }

    @Override
    public Optional<Vision> vision(Map<String, String> files) {
        ModelFiles model = new ModelFiles(files);
        return Optional.ofNullable(FAMILIES.get(model.config().text("model_type", "")))
                .map(family -> family.apply(model));
    }
}
