package org.waggle.executor.model.policy;

import java.util.Map;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A model for benchmarks, where the output doesn't matter. Its small random weights repeat, so they are quick to
 * generate.
 *
 * @param spec its tokenizer covers only the first few token ids
 */
public record DummyModel(ModelSpec spec, InitialWeights weights) {
    private static final double DEVIATION = 0.02;
    private static final int PERIOD = 65_521; // a prime, so that no two rows of a matrix are equal

    /** Returns a dummy model with the given shape. */
    public static DummyModel of(TextShape shape) {
        CharacterTokenizer tokenizer = new CharacterTokenizer("0123456789");
        Map<String, String> files = Map.of(
                Tokenizer.RULES_FILE, tokenizer.rules(),
                Tokenizer.CONFIG_FILE, tokenizer.config(shape.maxPositions()));
        return new DummyModel(
                new ModelSpec("policy", shape, files, new PromptRecipe.Plain(), new AdapterRecipe.None()),
                DummyModel::read);
    }

    private static float[] read(long from, int length) {
        float[] some = new float[Math.min(PERIOD, length)];
        Seed seed = new Seed(0).at("stand-in");
        for (int i = 0; i < some.length; i++) {
            some[i] = (float) (DEVIATION * seed.at((from + i) % PERIOD).normal());
        }
        float[] values = new float[length];
        for (int at = 0; at < length; at += some.length) {
            System.arraycopy(some, 0, values, at, Math.min(some.length, length - at));
        }
        return values;
    }
}
