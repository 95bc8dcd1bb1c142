package org.waggle.executor.model.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;

/** Registers the built-in architectures. */
public final class ArchitecturePlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        // A model's configuration selects its architecture, so recipes name none.
    }

    @Override
    public List<Architecture> architectures() {
        List<Architecture> all = new ArrayList<>(List.of(
                new Llama(),
                new Qwen2(),
                new Qwen3(),
                new Mistral("mistral", "Mistral"),
                new Mistral("ministral", "Ministral"),
                new SmolLm3(),
                new Phi3(),
                new Granite()));
        all.add(new Gpt2());
        all.add(new GptOss());
        all.addAll(List.of(Gemma.GEMMA2, Gemma.GEMMA3, new Olmo2(), new Qwen3Moe()));
        all.addAll(List.of(BertFamily.values()));
        all.addAll(List.of(new DistilBert(), new Deberta()));
        all.add(new Qwen35());
        all.addAll(List.of(new Idefics3("idefics3", "Idefics3"), new Idefics3("smolvlm", "SmolVLM")));
        all.addAll(List.of(new Qwen25Vl(), new Qwen3Vl(), Qwen35Vl.DENSE, Qwen35Vl.MOE, new Gemma3Vl()));
        all.addAll(List.of(new Qwen35Moe(), new Lfm2(), new Olmo3(), new GptNeoX()));
        Stream.of(Gemma4.values()).forEach(text -> all.addAll(List.of(text, text.multimodal())));
        all.addAll(List.of(new Granite4(), new Ministral3(), new Mistral3(), new Glm4MoeLite()));
        return all;
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
