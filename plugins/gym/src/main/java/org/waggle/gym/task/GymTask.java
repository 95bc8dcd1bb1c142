package org.waggle.gym.task;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.Verdict;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;

/**
 * Nine tasks of reasoning-gym ("Reasoning Gym", arXiv:2505.24760), scored by the reward of the same name. A hash of a
 * question's content decides its split. Training problems are sampled independently, while held-out problems are
 * stratified over the mix. Both may repeat if the settings allow few questions.
 */
@Doc("An unlimited stream of problems from nine reasoning-gym tasks, for the reasoning-gym reward. Problems"
        + " may repeat.")
public record GymTask(
        @Default("paper") @Doc("Tasks, sampling weights and difficulty.")
        GymMix mix,

        @Default("reasoning-gym") @Doc("Prompt style.") Wording wording,

        @Default("none")
        @Doc("default builds a conversation with reasoning-gym's system prompt; none leaves formatting to the"
                + " model's prompts setting.")
        SystemPrompt systemPrompt,

        @Default("plain") @Doc("Format of SFT completions: the bare answer, or the answer inside answer tags.")
        Reply reply,

        @Default("0")
        @Doc("Label noise for SFT: probability that a completion answers another question of the same kind, in [0,"
                + " 1].")
        double demonstrationNoise,

        @Default("256") @Doc("Size of the held-out set. The set does not depend on the seed.")
        long heldOut,

        @Default("0.1") @Doc("Fraction of questions to hold out, in (0, 0.5].")
        double heldOutShare)
        implements Task {
    private static final int TRIES = 2000;
    private static final Seed KEY = new Seed(0).at("reasoning-gym");

    /**
     * The golden ratio minus 1. Its multiples modulo 1 fill [0, 1) evenly: the Weyl sequence with the least
     * discrepancy.
     */
    private static final double GOLDEN = 0.6180339887498949;

    /** The format of SFT completions. */
    public enum Reply {
        /** The bare answer, such as {@code 92}. */
        PLAIN,
        /** The answer in tags, such as {@code <answer>92</answer>}. */
        TAGGED
    }

    public GymTask {
        Check.that(
                demonstrationNoise >= 0 && demonstrationNoise <= 1,
                "demonstration-noise",
                demonstrationNoise,
                "must be in [0, 1]");
        Check.that(heldOut >= 0, "held-out", heldOut, "must be >= 0");
        Check.that(heldOutShare > 0 && heldOutShare <= 0.5, "held-out-share", heldOutShare, "must be in (0, 0.5]");
    }

    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? Long.MAX_VALUE : heldOut;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        Seed own = (split == Split.TRAIN ? seed.at("reasoning-gym") : KEY.at("held-out")).at(index);
        if (split == Split.HELD_OUT && (index < 0 || index >= heldOut)) {
            throw new IllegalArgumentException(
                    "Invalid problem index: %d (must be >= 0 and < %d)".formatted(index, heldOut));
        }
        double place = split == Split.TRAIN ? own.at("kind").uniform() : (index + 0.5) * GOLDEN % 1;
        return sample(kindAt(place), split, own.at("draw"));
    }

    private String kindAt(double place) {
        Map<String, GymShare> shares = mix.shares();
        double left =
                place * shares.values().stream().mapToDouble(GymShare::weight).sum();
        String last = "";
        for (Map.Entry<String, GymShare> share : shares.entrySet()) {
            double weight = share.getValue().weight();
            last = weight > 0 ? share.getKey() : last;
            left -= weight;
            if (left < 0 && weight > 0) {
                return last;
            }
        }
        return last;
    }

    private Problem sample(String kind, Split split, Seed seed) {
        GymShare share = mix.shares().get(kind);
        if (share == null) {
            throw new IllegalArgumentException("Unknown kind of question: " + kind);
        }
        GymGenerator generator = share.generator();
        for (int attempt = 0; attempt < TRIES; attempt++) {
            SequentialRandom random = new SequentialRandom(seed.at(attempt));
            Optional<GymQuestion> question = generator.draw(random);
            if (question.isPresent() && split == split(question.get())) {
                return problem(
                        question.get(),
                        worded(question.get(), random),
                        question.get().answer(),
                        kind);
            }
        }
        throw RunException.input(
                "Cannot generate a %s question of %s: %d attempts failed (let its settings allow more questions, or change held-out-share %s)",
                split == Split.TRAIN ? "training" : "held-out", kind, TRIES, heldOutShare);
    }

    private Split split(GymQuestion question) {
        double place =
                KEY.at("split").at(question.kind().task()).at(question.key()).uniform();
        return place < heldOutShare ? Split.HELD_OUT : Split.TRAIN;
    }

    private String worded(GymQuestion question, SequentialRandom random) {
        return wording == Wording.SHORT ? question.brief() : random.of(question.wordings());
    }

    private Problem problem(GymQuestion question, String text, String answer, String kind) {
        return GymProblem.of(question, text, systemPrompt.chat(text), answer, kind);
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        boolean isWrong = seed.at("noise").uniform() < demonstrationNoise;
        String answer = isWrong ? other(problem, seed.at("other")).answer() : problem.answer();
        return reply == Reply.TAGGED ? "<answer>" + answer + "</answer>" : answer;
    }

    private Problem other(Problem problem, Seed seed) {
        return sample(problem.extra().getOrDefault(GymProblem.KIND, ""), Split.TRAIN, seed);
    }

    /**
     * Verifies a problem by regenerating it from the metadata in {@link Problem#extra}. Its id and chat are ignored.
     */
    @Override
    public Verdict verdict(Problem problem) {
        return GymVerifier.verdict(
                problem,
                (question, text, answer) -> split(question) == Split.HELD_OUT
                        ? new Verdict.Refused(Rejection.HELD_OUT, "kept for evaluation")
                        : new Verdict.Sound(
                                problem(question, text, answer, question.kind().task())));
    }
}
