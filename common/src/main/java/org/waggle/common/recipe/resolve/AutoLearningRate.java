package org.waggle.common.recipe.resolve;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.recipe.resolve.ResolutionContext.Checkpoint;

/**
 * The rule behind {@code learning-rate: auto RATE at WIDTH}, where RATE suits the method on a decoder of that width:
 *
 * <pre>min(1e-3, RATE × (WIDTH / max(hidden size, 512))^1.5 × (10 with an adapter))</pre>
 *
 * <p>The exponent and the rate of RL are fitted to the sweeps and published settings in
 * {@code docs/results/defaults.md}. They cover neither narrower decoders nor other kinds of model, so the rule does not
 * extrapolate to those.
 *
 * @param argument what follows {@code auto}; empty for the rate of reinforcement learning
 * @param model empty for random weights
 */
record AutoLearningRate(Optional<String> argument, Optional<Checkpoint> model, boolean isAdapted) {
    static final Pattern FORM =
            Pattern.compile("^auto (\\d{1,9}(\\.\\d{1,18})?([eE]-?\\d{1,2})?( at [1-9]\\d{0,5})?)$");

    /** For the 200 or more steps that a table gets. At the higher rate, a small table's completions collapse early. */
    static final String OF_LONG_REINFORCEMENT = "8e-7 at 4096";

    private static final String AT = " at ";
    private static final String OF_REINFORCEMENT = "1.5e-6 at 4096";
    private static final double EXPONENT = 1.5;
    private static final int NARROWEST = 512;
    private static final double HIGHEST = 1e-3;

    /** Returns the rate, to two significant digits if it was scaled. */
    BigDecimal value() {
        String[] parts = argument.orElse(OF_REINFORCEMENT).split(AT, -1);
        if (parts.length == 1 || model.filter(Checkpoint::isDecoder).isEmpty()) {
            return unscaled();
        }
        double narrowing =
                Double.parseDouble(parts[1]) / Math.max(NARROWEST, model.get().hiddenSize());
        double rate = adapted(parts[0]).doubleValue() * StrictMath.pow(narrowing, EXPONENT);
        return new BigDecimal(Math.min(HIGHEST, rate), new MathContext(2)).stripTrailingZeros();
    }

    /** Returns the rate without regard to the width. */
    private BigDecimal unscaled() {
        return adapted(argument.map(given -> given.split(AT, -1)[0]).orElseGet(this::bySize));
    }

    private String bySize() {
        long parameters = model.map(Checkpoint::parameters).orElse(0L);
        if (parameters <= 300_000_000) {
            return parameters == 0 ? "1e-3" : "1e-5";
        }
        return parameters <= 1_500_000_000 ? "3e-6" : "1e-6";
    }

    private BigDecimal adapted(String rate) {
        return new BigDecimal(rate).scaleByPowerOfTen(isAdapted ? 1 : 0);
    }
}
