package org.waggle.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A reward model learns which sums are right, and then judges a policy. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class JudgesIT {
    private static final String MODEL =
            "{type: random-llama, alphabet: \"0123456789+=\", max-positions: 16, hidden-size: 64}";

    private static final String JUDGE = """
            models: {judge: %s}
            task: %s
            engine: {lanes: 1, precision: float32}
            phases: [{type: reward-model, steps: 120, batch-size: 64, optimizer: {learning-rate: 3e-3}}]
            """;

    private static final String POLICY = """
            models: {policy: %s}
            task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 3}
            rewards: {quality: {type: model, model: %s}}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            checkpoints: {every: 1, keep-last: 9}
            phases: [{type: grpo, steps: 3, problems: 4, sampler: {settings: {max-tokens: 3}}}]
            """;

    @TempDir
    private static Path folder;

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private static Path judge() {
        return folder.resolve("judge");
    }

    @BeforeAll
    static void trainAJudge() throws IOException {
        Path pairs = write(
                "pairs.jsonl",
                String.join(
                        "\n", IntStream.range(0, 900).mapToObj(JudgesIT::pair).toList()));
        Path recipe = write("judge.yaml", JUDGE.formatted(MODEL, pairs));
        Waggle.Outcome outcome = Waggle.spark("local[2]", "train", recipe.toString(), "--run", judge().toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out() + outcome.err()).contains("waggle reward '{type: model, model: ");
    }

    /** Sums of two digits from 1 to 9, each with a wrong answer. */
    private static String pair(int index) {
        int a = 1 + index % 9;
        int b = 1 + index / 9 % 9;
        int wrong = (a + b + 1 + index / 81) % 19;
        return "{\"prompt\": \"%d+%d=\", \"chosen\": \"%d\", \"rejected\": \"%d\"}".formatted(a, b, a + b, wrong);
    }

    @Test
    void itIsAClassifierThatTransformersOpensAndTellsRightFromWrong() throws IOException {
        Path saved = judge().resolve("checkpoints/step-000120/judge/config.json");
        assertThat(Files.readString(saved)).contains("LlamaForSequenceClassification", "\"pad_token_id\" : 0");
        assertThat(accuracy("{type: model, model: %s}".formatted(judge()))).isGreaterThan(0.9);
    }

    /** How often a reward ranks the right one of two answers higher. */
    private static double accuracy(String reward) throws IOException {
        Path ranked = write(
                "ranked.jsonl",
                String.join(
                        "\n",
                        IntStream.range(0, 81)
                                .mapToObj(index -> pair(index)
                                        .replace("\"chosen\": ", "\"right\": [0], \"completions\": [")
                                        .replace(" \"rejected\":", "")
                                        .replace("}", "]}"))
                                .toList()));
        Waggle.Outcome outcome = Waggle.run("evaluate", "--ranked", ranked.toString(), "--json", "--reward", reward);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new ObjectMapper().readTree(outcome.out()).get("accuracy").doubleValue();
    }

    private static final String HEADS = """
            models: {judge: {path: %s, adapter: lora}}
            task: %s
            engine: {lanes: 1, precision: float32}
            phases: [{type: reward-model, objective: {heads: %d}, steps: 2, batch-size: 64, optimizer: {learning-rate: 1e-4}}]
            """;

    @Test
    void anAdapterOfAJudgeGoesOnFromItsHead() throws IOException {
        Path base = judge().resolve("checkpoints/step-000120/judge");
        Path run = folder.resolve("lora");
        Path recipe = write("lora.yaml", HEADS.formatted(base, folder.resolve("pairs.jsonl"), 1));
        Waggle.Outcome outcome = Waggle.spark("local[2]", "train", recipe.toString(), "--run", run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(run.resolve("checkpoints/step-000002/judge/adapter_config.json"))
                .content()
                .contains("\"modules_to_save\" : [ \"score\" ]", "\"task_type\" : \"SEQ_CLS\"");
        assertThat(accuracy("{type: model, model: %s}".formatted(run))).isGreaterThan(0.9);
    }

    @Test
    void severalHeadsSayHowLittleTheyKnow() throws IOException {
        Path run = folder.resolve("heads");
        String recipe =
                HEADS.formatted("BASE", folder.resolve("pairs.jsonl"), 4).replace("{path: BASE, adapter: lora}", MODEL);
        Waggle.Outcome outcome =
                Waggle.spark("local[2]", "train", write("heads.yaml", recipe).toString(), "--run", run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(score(run, "deviation")).isPositive();
        assertThat(score(run, "least")).isLessThan(score(run, "mean"));
    }

    @Test
    void aJudgeMayBeGivenTheReferenceAnswer() throws IOException {
        String withReference = "{type: model, model: %s, prompt: '{prompt}+{answer}='}".formatted(judge());
        Waggle.Outcome given = judged(withReference, "{\"prompt\": \"3\", \"answer\": \"4\", \"completion\": \"7\"}");
        Waggle.Outcome plain =
                judged("{type: model, model: %s}".formatted(judge()), "{\"prompt\": \"3+4=\", \"completion\": \"7\"}");
        assertThat(reward(given)).isEqualTo(reward(plain));
        assertThat(judged(withReference, "{\"prompt\": \"3\", \"completion\": \"7\"}")
                        .err())
                .contains("Missing value: answer of problem");
    }

    private static double score(Path run, String heads) throws IOException {
        return reward(judged(
                "{type: model, model: %s, heads: %s}".formatted(run, heads),
                "{\"prompt\": \"1+1=\", \"completion\": \"2\"}"));
    }

    private static Waggle.Outcome judged(String reward, String line) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(line.getBytes(UTF_8)));
        try {
            return Waggle.run("reward", reward);
        } finally {
            System.setIn(before);
        }
    }

    private static double reward(Waggle.Outcome outcome) throws IOException {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new ObjectMapper().readTree(outcome.out()).get("reward").doubleValue();
    }

    private static final String HEADS_ASKED = """
            models: {judge: %1$s, policy: %1$s}
            task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 3}
            rewards: {quality: {type: model, model: judge}}
            evaluators: {}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            phases:
              - {type: reward-model, model: judge, task: %2$s, objective: {heads: 4}, steps: 3, batch-size: 8}
              - {type: score, steps: 1, model: policy, task: %2$s, problems: 8}
              - {type: active-reward-model, model: judge, objective: {heads: 4}, steps: 1, batch-size: 4, task: {sql: SELECT * FROM rollout_pairs WHERE labelled AND disagreement > 0}}
              - {type: sample, model: policy, problems: 8, allocator: 16, sampler: {settings: {max-tokens: 11}}}
              - {type: upo, model: policy, steps: 1, batch-size: 2}
            """;

    @Test
    void laterPhasesLearnFromWhatEachHeadSays() throws IOException {
        Path recipe = write("asked.yaml", HEADS_ASKED.formatted(MODEL, folder.resolve("pairs.jsonl")));
        RunFiles run = Waggle.trained(recipe.toString(), folder.resolve("asked"));
        assertThat(run.steps()).hasSize(7);
        Waggle.Outcome pairs = Waggle.spark("local[2]", "rollouts", run.root().toString(), """
                SELECT phase, count(*), sum(int(labelled)), sum(int(agreement BETWEEN 0 AND 1)) FROM rollout_pairs
                WHERE phase = 'score' GROUP BY phase""");
        assertThat(pairs.code()).as(pairs.err()).isZero();
        assertThat(pairs.out()).containsPattern("score\\W+8\\W+8\\W+8\\W");
        String agreeing =
                Waggle.spark("local[2]", "rollouts", run.root().toString(), """
                SELECT 'share', count_if(margin > 0) / 8 FROM rollout_pairs WHERE phase = 'score'""").out();
        assertThat(agreeing)
                .containsPattern("share\\W+"
                        + run.metrics().get(3).number("pair_accuracy/quality").orElseThrow());
    }

    private static final String VERIFIER = """
            models: {judge: {type: random-llama, alphabet: "0123456789+=;", max-positions: 24, hidden-size: 64}}
            task: {path: %s, columns: {prompt: prompt, completion: reply, label: right}}
            engine: {lanes: 1, precision: float32}
            phases: [{type: verifier, separator: ";", steps: 60, batch-size: 64, optimizer: {learning-rate: 3e-3}}]
            """;

    /** Two sums, each of which may be wrong; a sum is right if its digits are equal. */
    private static String steps(int index, String form) {
        int a = index % 10;
        int b = index / 10 % 10;
        int c = index % 3 == 0 ? a : (a + 1 + index / 100) % 10;
        int d = index % 2 == 0 ? b : (b + 1 + index / 100) % 10;
        // Held-out problems are chosen by their question.
        return form.formatted(a, c, b, d, a == c, b == d, a == c && b == d ? "0" : "")
                .replace("\"=\"", "\"%d=\"".formatted(index % 90));
    }

    @Test
    void aVerifierLearnsWhichStepsAreRight() throws IOException {
        String row = "{\"prompt\": \"=\", \"reply\": \"%d=%d;%d=%d\", \"right\": [%b, %b]}";
        Path labelled = write(
                "steps.jsonl",
                String.join(
                        "\n",
                        IntStream.range(0, 900)
                                .mapToObj(index -> steps(index, row))
                                .toList()));
        Path run = folder.resolve("verifier");
        Waggle.Outcome outcome = Waggle.spark(
                "local[2]",
                "train",
                write("verifier.yaml", VERIFIER.formatted(labelled)).toString(),
                "--run",
                run.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        String answer = "{\"prompt\": \"=\", \"completions\": [\"%d=%d;%d=%d\"], \"right\": [%7$s]}";
        Path answers = write(
                "answers.jsonl",
                String.join(
                        "\n",
                        IntStream.range(0, 200)
                                .mapToObj(index -> steps(index, answer))
                                .toList()));
        Waggle.Outcome measured = Waggle.run(
                "evaluate",
                "--ranked",
                answers.toString(),
                "--threshold",
                "0",
                "--json",
                "--reward",
                "{type: model, model: %s, separator: ';'}".formatted(run));
        assertThat(measured.code()).as(measured.err()).isZero();
        JsonNode means = new ObjectMapper().readTree(measured.out());
        assertThat(means.get("always_wrong").doubleValue()).isBetween(0.7, 0.9);
        assertThat(means.get("agreement").doubleValue()).isGreaterThan(0.95);
    }

    @Test
    void aRunWithAJudgeResumesToTheSameBytes() throws IOException {
        Path recipe = write("policy.yaml", POLICY.formatted(MODEL, judge()));
        RunFiles whole = new RunFiles(folder.resolve("whole"));
        RunFiles stopped = new RunFiles(folder.resolve("stopped"));
        for (RunFiles run : new RunFiles[] {whole, stopped}) {
            Waggle.Outcome outcome = Waggle.spark(
                    "local[2]", "train", recipe.toString(), "--run", run.root().toString());
            assertThat(outcome.code()).as(outcome.err()).isZero();
        }
        stopped.deleteCheckpoint(3);
        stopped.deleteCheckpoint(2);
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", stopped.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(stopped.model(3)).isEqualTo(whole.model(3));
        assertThat(whole.model(3)).isNotEqualTo(whole.model(1));
    }

    private static final String BOTH = """
            models: {judge: %1$s, policy: %1$s}
            task: {type: addition, min-operand: 1, max-operand: 4, max-sum: 8, prompt: "{a}+{b}=", held-out: 3}
            rewards: {numeric: numeric, quality: {type: model, model: judge}}
            evaluators:
              held-out: {type: pass-at-k, channel: numeric, problems: 3, sampling: {max-tokens: 3}}
              liked: {type: drift, evaluator: {channel: quality, problems: 3, sampling: {max-tokens: 3}}}
            engine: {lanes: 1, rollout-lanes: 1, precision: float32}
            checkpoints: {every: 1, keep-last: 2}
            phases:
              - {type: sft, name: warm-up, model: policy, steps: 2, batch-size: 4}
              - {type: reward-model, model: judge, task: %2$s, steps: 3, batch-size: 8}
              - type: grpo
                model: policy
                rewards: {quality: {type: model, model: judge}}
                steps: 3
                problems: 4
                sampler: {settings: {max-tokens: 3}}
            """;

    @Test
    void oneRunTrainsAJudgeAndThenThePolicyThatItJudges() throws IOException {
        Path recipe = write("both.yaml", BOTH.formatted(MODEL, folder.resolve("pairs.jsonl")));
        RunFiles whole = new RunFiles(folder.resolve("both"));
        RunFiles stopped = new RunFiles(folder.resolve("both-stopped"));
        for (RunFiles run : new RunFiles[] {whole, stopped}) {
            Waggle.Outcome outcome = Waggle.spark(
                    "local[2]", "train", recipe.toString(), "--run", run.root().toString());
            assertThat(outcome.code()).as(outcome.err()).isZero();
        }
        // What later phases ask is kept: the policy after its warm-up, and the judge.
        assertThat(whole.root().resolve("checkpoints/step-000002/policy/model.safetensors"))
                .exists();
        assertThat(whole.root().resolve("checkpoints/step-000005/judge/model.safetensors"))
                .exists();
        assertThat(whole.root().resolve("checkpoints/step-000004")).doesNotExist();
        Waggle.Outcome scored = judged(
                "{type: model, model: %s}".formatted(whole.root()), "{\"prompt\": \"1+1=\", \"completion\": \"2\"}");
        assertThat(scored.out()).as(scored.err()).contains("\"reward\":");

        // Back to within the last part, and to before its first step.
        stopped.deleteCheckpoint(8);
        stopped.deleteCheckpoint(7);
        Waggle.Outcome resumed =
                Waggle.spark("local[2]", "train", "--resume", stopped.root().toString());
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(stopped.model(8)).isEqualTo(whole.model(8));
        assertThat(whole.metrics().get(7).number("reward/quality")).isPresent();
        assertThat(whole.metrics().get(7).number("reward/numeric")).isEmpty();
        Waggle.Outcome measured =
                Waggle.spark("local[2]", "evaluate", whole.root().toString());
        assertThat(measured.code()).as(measured.err()).isZero();
        assertThat(measured.out()).contains("held-out/pass@1", "liked/mean-score", "liked/perplexity");
        String kl = "eval/liked/sequence-kl";
        assertThat(stopped.metrics().get(7).number(kl))
                .isPresent()
                .isEqualTo(whole.metrics().get(7).number(kl));
        Waggle.Outcome audit = Waggle.run("audit", whole.root().toString());
        assertThat(audit.code()).as(audit.out() + audit.err()).isZero();
    }

    /** Which changes nothing: an arm ends with the bytes of a run of its own. */
    @Test
    void armsOfAComparisonShareTheJudgeThatTheyBeginWith() throws IOException {
        Path recipe = write("shared.yaml", BOTH.formatted(MODEL, folder.resolve("pairs.jsonl")));
        Path arms = write("arms.yaml", """
                name: arms
                seeds: [3]
                metric: held-out/pass@1
                columns: [reward/quality]
                arms:
                  - {name: all, recipe: shared.yaml, set: []}
                  - {name: few, recipe: shared.yaml, set: [phases.grpo.problems=2]}
                """);
        RunFiles alone = new RunFiles(folder.resolve("alone"));
        Path root = folder.resolve("arms");
        for (String[] command : new String[][] {
            {"train", recipe.toString(), "--seed", "3", "--run", alone.root().toString()},
            {"compare", arms.toString(), "--run", root.toString()}
        }) {
            Waggle.Outcome outcome = Waggle.spark("local[2]", command);
            assertThat(outcome.code()).as(outcome.err()).isZero();
            assertThat(outcome.out().lines().filter(line -> line.matches("step \\d+/\\d+ reward-model .*")))
                    .hasSize(3);
        }
        assertThat(new RunFiles(root.resolve("all-seed-3")).model(8)).isEqualTo(alone.model(8));
        // The shared phases end with the judge, but it is the policy that was evaluated before them.
        assertThat(root.resolve("all-seed-3/report.html")).content().contains("step 0 (before training)");
        assertThat(new RunFiles(root.resolve("few-seed-3")).model(8)).isNotEqualTo(alone.model(8));
    }

    @Test
    void whatAJudgeCannotDoIsTold() throws IOException {
        Waggle.Outcome written = Waggle.run("generate", judge().toString(), "3+4=");
        assertThat(written.code()).isEqualTo(2);
        assertThat(written.err())
                .contains("Cannot generate with this model: it is a reward model")
                .hasLineCount(1);

        String both = JUDGE.formatted(MODEL, folder.resolve("pairs.jsonl"))
                .replace("phases: [", "phases: [{type: dpo, steps: 1}, ");
        Waggle.Outcome mixed = Waggle.run("check", write("both.yaml", both).toString());
        assertThat(mixed.code()).isEqualTo(2);
        assertThat(mixed.err())
                .contains("Invalid phases.reward-model: trains a reward model (must name another model: phase dpo"
                        + " trains a language model)");
    }
}
