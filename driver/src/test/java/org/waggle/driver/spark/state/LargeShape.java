package org.waggle.driver.spark.state;

import java.util.Map;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.model.policy.ModelSpec;

/** The shapes of large published models, without their weights. */
public enum LargeShape {
    QWEN_32B("""
            {"model_type": "qwen2", "hidden_size": 5120, "intermediate_size": 27648, "num_hidden_layers": 64,
             "num_attention_heads": 40, "num_key_value_heads": 8, "vocab_size": 152064, "tie_word_embeddings": false}"""),
    GEMMA_27B("""
            {"model_type": "gemma3_text", "hidden_size": 5376, "intermediate_size": 21504, "num_hidden_layers": 62,
             "num_attention_heads": 32, "num_key_value_heads": 16, "head_dim": 128, "vocab_size": 262208}"""),
    QWEN_30B_A3B("""
            {"model_type": "qwen3_moe", "hidden_size": 2048, "intermediate_size": 6144, "num_hidden_layers": 48,
             "num_attention_heads": 32, "num_key_value_heads": 4, "head_dim": 128, "vocab_size": 151936,
             "num_experts": 128, "num_experts_per_tok": 8, "moe_intermediate_size": 768, "tie_word_embeddings": false}""");

    private final String config;

    LargeShape(String config) {
        this.config = config;
    }

    /** Returns the model, with all its weights trained. */
    public ModelSpec spec() {
        return new ModelSpec(
                "policy",
                ModelConfig.read(config, name()),
                Map.of(),
                new PromptRecipe.Plain(),
                new AdapterRecipe.None());
    }
}
