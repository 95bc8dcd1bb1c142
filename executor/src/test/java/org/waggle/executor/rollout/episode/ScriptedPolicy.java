package org.waggle.executor.rollout.episode;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.TokenTrace;
import org.waggle.executor.rollout.sampler.GeneratorLoop;
import org.waggle.executor.rollout.sampler.StopRule;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** A generator that returns the same turns for every sequence, repeating the last, with log-probability −1 each. */
final class ScriptedPolicy extends GeneratorLoop {
    private final Tokenizer tokenizer;
    private final List<int[]> turns;
    private final Map<Integer, Integer> taken = new HashMap<>();

    ScriptedPolicy(Tokenizer tokenizer, List<int[]> turns) {
        this.tokenizer = tokenizer;
        this.turns = turns;
    }

    @Override
    protected void begin(Turn turn) {
        int[] whole = turns.get(Math.min(taken.merge(turn.sequence(), 1, Integer::sum), turns.size()) - 1);
        int[] tokens =
                Arrays.copyOf(whole, Math.min(whole.length, turn.settings().maxTokens()));
        float[] logp = new float[tokens.length];
        float[] entropy = new float[tokens.length];
        Arrays.fill(logp, -1);
        Arrays.fill(entropy, 2);
        StopRule rule = new StopRule(turn.settings(), tokenizer::ends, tokenizer::decode);
        turn.then().accept(rule.completion(tokens, TokenTrace.sampled(logp, logp, entropy)));
    }

    @Override
    protected void release(int sequence) {
        taken.remove(sequence);
    }

    @Override
    protected boolean advance() {
        return false;
    }
}
