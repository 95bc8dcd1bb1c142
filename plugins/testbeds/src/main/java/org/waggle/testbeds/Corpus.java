package org.waggle.testbeds;

import java.util.HashMap;
import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;

/**
 * Turns another task's prompts and answers into pretraining text, with a loss on everything after the first character.
 * Held-out problems can be mixed in, as test sets leak into web text. The evaluator {@code contamination-audit} detects
 * models trained this way.
 */
@Doc("Turns another task's prompts and answers into language modeling text, optionally contaminated with"
        + " held-out examples.")
public record Corpus(
        @Doc("Source task. Must be a generator with plain-text prompts.")
        Task task,

        @Default("0") @Doc("Fraction of texts taken from the held-out set, in [0, 1].")
        double leaked)
        implements Task {
    private static final String ID = "id of the question";
    private static final String QUESTION = "the question";

    public Corpus {
        Check.that(leaked >= 0 && leaked <= 1, "leaked", leaked, "must be in [0, 1]");
        Check.that(
                leaked == 0 || task.size(Split.HELD_OUT) > 0,
                "leaked",
                leaked,
                "must be 0: the task has no held-out split");
    }

    @Override
    public long size(Split split) {
        return task.size(split);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        if (split == Split.HELD_OUT) {
            return task.problem(seed, split, index);
        }
        Seed draw = seed.at("corpus").at(index);
        return draw.at("leaked").uniform() < leaked
                ? text(task.problem(seed, Split.HELD_OUT, draw.below(task.size(Split.HELD_OUT))))
                : text(task.problem(seed, split, index));
    }

    private static Problem text(Problem problem) {
        Map<String, String> extra = new HashMap<>(problem.extra());
        extra.put(ID, problem.id());
        extra.put(QUESTION, problem.prompt());
        int first = problem.prompt().offsetByCodePoints(0, 1);
        return new Problem("text of " + problem.id(), problem.prompt().substring(0, first), problem.answer(), extra);
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        String question = problem.extra().get(QUESTION);
        if (question == null) {
            return task.demonstration(problem, seed);
        }
        Problem asked = new Problem(problem.extra().getOrDefault(ID, ""), question, problem.answer(), problem.extra());
        return question.substring(problem.prompt().length()) + task.demonstration(asked, seed);
    }
}
