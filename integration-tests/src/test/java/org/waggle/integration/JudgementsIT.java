package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A judge in words learns verdicts, votes on steps, another learns from its votes, and the policy judges itself. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class JudgementsIT {
    private static final String RECIPE = """
            models:
              judge: &tiny {type: random-llama, alphabet: "\\n0123456789+=?yesno", max-positions: 40, hidden-size: 64}
              steps: *tiny
              policy: *tiny
            task: running-sums
            rewards: {correct: numeric}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            phases:
              - {type: master-rm, name: teach, model: judge, steps: 40, batch-size: 32, task: {judge: &judge {type: judge, model: judge, question: "?", prompt: "{prompt}{completion}{question}", separator: "\\n", votes: 3, precision: float32, sampling: {temperature: 1, max-tokens: 4}}, task: running-sums}, optimizer: {learning-rate: 4e-3}}
              - {type: sft, name: warm-up, model: policy, steps: 40, batch-size: 32, optimizer: {learning-rate: 4e-3}}
              - {type: sample, model: policy, problems: 8, rewards: {votes: *judge}, failed-rewards: drop, sampler: &short {settings: {max-tokens: 9}}}
              - {type: spark-stepwise, model: steps, steps: 2, batch-size: 8}
              - type: rounds
                times: 2
                phases:
                  - {type: grpo, model: policy, steps: 1, problems: 4, sampler: *short}
                  - {type: spark-coevo, model: policy, problems: 4, task: {judge: *judge}, sampler: *short}
            """;

    @TempDir
    private static Path folder;

    private static Path run;

    @BeforeAll
    static void trainAll() throws IOException {
        Path recipe = Files.writeString(folder.resolve("judgements.yaml"), RECIPE);
        run = folder.resolve("run");
        Waggle.Outcome outcome = Waggle.spark("local[2]", "train", recipe.toString(), "--run", run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    private static String asked(String query) {
        Waggle.Outcome outcome = Waggle.spark("local[2]", "rollouts", run.toString(), query);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    @Test
    void eachStepHasTheMeanOfItsVotes() {
        assertThat(asked("""
                SELECT count(*) > 0 AS some, bool_and(size(step_rewards['votes']) = size(filter(split(completion, '\\n'), line -> trim(line) <> ''))) AS each,
                bool_and(rewards['votes'] = array_min(step_rewards['votes'])) AS least
                FROM rollouts WHERE phase = 'sample' AND NOT isnan(reward) AND trim(completion) <> ''""")).containsPattern("true\\W+true\\W+true");
    }

    /** What the policy wrote in a round is what it judges in that round. */
    @Test
    void thePolicyJudgesItsLatestCompletions() {
        assertThat(asked("""
                SELECT count(*) AS judged, count(w.prompt) AS written, bool_and((j.answer = 'yes') = (w.reward = 1)) AS known
                FROM rollouts j LEFT JOIN rollouts w ON j.prompt = w.prompt || w.completion || '?' AND w.phase = 'grpo-2'
                WHERE j.phase = 'spark-coevo-2'""")).containsPattern("(\\d+)\\W+\\1\\W+true");
    }
}
