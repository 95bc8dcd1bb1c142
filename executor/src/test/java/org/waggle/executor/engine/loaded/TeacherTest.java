package org.waggle.executor.engine.loaded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;

/** The comparison with a teacher, between two architectures, on the CPU's and on the CUDA branches. */
@Tag("slow")
class TeacherTest {
    private static final int VOCABULARY = 37;
    private static final double TEMPERATURE = 0.8;
    private static final int[] PROMPT = {3, 9, 27};
    private static final TokenBatch BATCH = TokenBatch.of(List.of(
            new Family(PROMPT, List.of(new int[] {5, 1, 30, 8, 8}, new int[] {36})),
            new Family(new int[] {4}, List.of(new int[] {2, 11, 0, 17}))));
    private static final Named<TextShape> SCALED =
            Named.of("scaled logits", read("'model_type': 'granite', 'hidden_size': 32, 'logits_scaling': 0.5"));
    private static final Named<TextShape> CAPPED = Named.of("a soft cap", read("""
            'model_type': 'gemma2', 'hidden_size': 24, 'head_dim': 8, 'query_pre_attn_scalar': 8, 'final_logit_softcapping': 3.0
            """));

    static Stream<Arguments> cases() {
        return Stream.of(0.0, 0.3, 1.0)
                .flatMap(beta -> Stream.of(Arguments.of(SCALED, CAPPED, beta), Arguments.of(CAPPED, SCALED, beta)));
    }

    /** Either model may have the longer padding, which a recorded completion may contain. */
    @ParameterizedTest
    @CsvSource({"37, 45, 0.0", "45, 37, 0.3", "45, 37, 1.0"})
    void rowsOfPaddingThatOneModelLacksAreLeftOut(int own, int others, double beta) {
        TextShape student = read("'model_type': 'llama', 'hidden_size': 32", own);
        TextShape other = read("'model_type': 'qwen2', 'hidden_size': 24", others);
        TokenBatch every = everyToken();
        TokenBatch padding = TokenBatch.of(List.of(new Family(PROMPT, List.of(new int[] {own - 1, 2}))));
        try (Policy policy = open(student, values(student));
                Policy model = open(other, values(other))) {
            Teacher teacher = new Teacher(model, beta);
            double[] p = normalized(policy.score(every, TEMPERATURE).logp());
            double[] q = normalized(model.score(every, TEMPERATURE).logp());
            double expected = IntStream.range(0, VOCABULARY)
                    .mapToDouble(token -> term(p[token], q[token], beta))
                    .sum();

            assertThat((double) policy.score(padding.withTeacher(teacher), TEMPERATURE)
                            .teacher()
                            .divergence()[0])
                    .isCloseTo(expected, within(1e-5));
        }
        theGradientAgreesWithFiniteDifferences(student, other, beta);
        theCudaBranchesGiveTheGradientOfTheCpu(student, other, beta);
    }

    private static double[] normalized(float[] logp) {
        double[] p = IntStream.range(0, logp.length)
                .mapToDouble(i -> Math.exp(logp[i]))
                .toArray();
        double sum = DoubleStream.of(p).sum();
        return DoubleStream.of(p).map(each -> each / sum).toArray();
    }

    private static TokenBatch everyToken() {
        return TokenBatch.of(List.of(new Family(
                PROMPT,
                IntStream.range(0, VOCABULARY)
                        .mapToObj(token -> new int[] {token})
                        .toList())));
    }

    /** Scoring every token of the vocabulary after one prompt gives both whole distributions, without a teacher. */
    @ParameterizedTest
    @MethodSource("cases")
    void theDivergenceIsThatOfTheTwoDistributions(TextShape student, TextShape other, double beta) {
        TokenBatch every = everyToken();
        try (Policy policy = open(student, values(student));
                Policy teacher = open(other, values(other))) {
            TokenScores alone = policy.score(every, TEMPERATURE);
            float[] logq = teacher.score(every, TEMPERATURE).logp();

            TokenScores scores = policy.score(every.withTeacher(new Teacher(teacher, beta)), TEMPERATURE);

            double expected = IntStream.range(0, VOCABULARY)
                    .mapToDouble(token -> term(Math.exp(alone.logp()[token]), Math.exp(logq[token]), beta))
                    .sum();
            assertThat(expected).isGreaterThan(0.01);
            assertThat((double) scores.teacher().divergence()[VOCABULARY - 1]).isCloseTo(expected, within(1e-5));
            assertThat(scores.teacher().logp()).containsExactly(logq, within(1e-5f));
            assertThat(scores.logp()).containsExactly(alone.logp(), within(1e-5f));
            assertThat(scores.entropy()).containsExactly(alone.entropy(), within(1e-5f));
            assertThat(scores.top1()).containsExactly(alone.top1());
        }
    }

    private static double term(double p, double q, double beta) {
        if (beta == 0 || beta == 1) {
            return beta == 0 ? q * Math.log(q / p) : p * Math.log(p / q);
        }
        double m = (1 - beta) * p + beta * q;
        return beta * q * Math.log(q / m) + (1 - beta) * p * Math.log(p / m);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theGradientAgreesWithFiniteDifferences(TextShape student, TextShape other, double beta) {
        try (Policy teacher = open(other, values(other));
                Policy policy = open(student, values(student))) {
            TokenBatch batch = BATCH.withTeacher(new Teacher(teacher, beta));
            float[] gradient = gradient(policy, batch);
            double norm = Math.sqrt(IntStream.range(0, gradient.length)
                    .mapToDouble(i -> (double) gradient[i] * gradient[i])
                    .sum());
            double step = 1e-3;

            double slope = (lossAlong(student, batch, gradient, step / norm)
                            - lossAlong(student, batch, gradient, -step / norm))
                    / (2 * step);

            assertThat(slope).isCloseTo(norm, within(2e-3 * norm));
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theCudaBranchesGiveTheGradientOfTheCpu(TextShape student, TextShape other, double beta) {
        try (Policy teacher = open(other, values(other));
                Policy policy = open(student, values(student));
                Policy cudaTeacher = new CudaBranches(open(other, values(other)));
                Policy cudaPolicy = new CudaBranches(open(student, values(student)))) {
            float[] expected = gradient(policy, BATCH.withTeacher(new Teacher(teacher, beta)));
            double largest = IntStream.range(0, expected.length)
                    .mapToDouble(i -> Math.abs(expected[i]))
                    .max()
                    .orElseThrow();

            assertThat(gradient(cudaPolicy, BATCH.withTeacher(new Teacher(cudaTeacher, beta))))
                    .containsExactly(expected, within((float) (5e-5 * largest)));
        }
    }

    /** Returns the coefficients of a loss that is linear in each token's log-probability, entropy and divergence. */
    private static float[] factors(String score) {
        float[] factors = new float[BATCH.scored()];
        for (int i = 0; i < factors.length; i++) {
            factors[i] = (float) (new Seed(1).at(score).at(i).normal() * (score.equals("divergence") ? 1 : 0.1));
        }
        return factors;
    }

    private static float[] gradient(Policy policy, TokenBatch batch) {
        try (GradientAccumulator sum = policy.accumulator()) {
            TokenScores scores = sum.add(
                    batch,
                    TEMPERATURE,
                    any -> new TokenDerivatives(
                            factors("logp"), factors("entropy"), new float[0][], factors("divergence")));
            assertThat(policy.score(batch, TEMPERATURE).teacher().divergence())
                    .isEqualTo(scores.teacher().divergence());
            return TestPolicies.floats(sum.slice(0, sum.size()));
        }
    }

    private static double lossAlong(TextShape shape, TokenBatch batch, float[] direction, double step) {
        float[] weights = values(shape);
        for (int i = 0; i < weights.length; i++) {
            weights[i] += (float) (step * direction[i]);
        }
        try (Policy moved = open(shape, weights)) {
            TokenScores scores = moved.score(batch, TEMPERATURE);
            return dot("logp", scores.logp())
                    + dot("entropy", scores.entropy())
                    + dot("divergence", scores.teacher().divergence());
        }
    }

    private static double dot(String score, float[] values) {
        float[] factors = factors(score);
        return IntStream.range(0, values.length)
                .mapToDouble(i -> (double) factors[i] * values[i])
                .sum();
    }

    private static TextShape read(String keys) {
        return read(keys, VOCABULARY);
    }

    private static TextShape read(String keys, int vocabulary) {
        String sizes = "'vocab_size': " + vocabulary
                + ", 'intermediate_size': 48, 'num_hidden_layers': 2, 'num_attention_heads': 4, 'num_key_value_heads': 2";
        return ModelConfig.read(("{" + sizes + ", " + keys + "}").replace('\'', '"'), "config.json");
    }

    private static float[] values(TextShape shape) {
        return Networks.values(shape.layout().parameters());
    }

    /** The chunks of 7 tokens make the batch take several. */
    private static Policy open(TextShape shape, float[] weights) {
        return shape.open(
                new ComputeSettings(OptionalInt.empty(), 1, 1, 7, Activations.KEPT, Precision.FLOAT32),
                TestPolicies.source(weights));
    }
}
