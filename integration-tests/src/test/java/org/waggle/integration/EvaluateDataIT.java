package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.table.EvaluatedTable;
import org.waggle.ml.PolicyEvaluation;
import org.waggle.ml.PolicyModel;

/** {@code evaluate --data}, and the same evaluation of a DataFrame. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class EvaluateDataIT {
    private static final String MODEL = VllmRuns.MODEL.toString();

    /** Pays for a row's own column, so that the scores are known whatever the model writes. */
    private static final String ROWS = """
                {"body": "One.", "order": {"size": 1, "food": "fish"}, "meta": {"shop": "a", "worth": 1}}
                {"body": "One.", "order": {"size": 1, "food": "fish"}, "meta": {"shop": "a", "worth": 1}}
                {"body": "Two.", "order": {"size": 2}, "meta": {"worth": 4}}
                {"body": "None.", "meta": {"shop": "b", "worth": 9}}
                """;

    private static final String REWARD = """
            def reward(completions, meta, **columns):
                return [one["worth"] for one in meta]
            """;

    @TempDir
    private Path folder;

    private static Waggle.Outcome evaluate(String... arguments) {
        return Waggle.spark(
                SharedSpark.MASTER,
                Stream.concat(Stream.of("evaluate"), Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void modelsAreComparedOnAFileAsOnADataFrame() throws IOException {
        Path data = Files.writeString(folder.resolve("test.jsonl"), ROWS);
        String reward = "{worth: '%s'}".formatted(Files.writeString(folder.resolve("worth.py"), REWARD));
        Path out = folder.resolve("rows");

        Waggle.Outcome outcome = evaluate(
                MODEL,
                MODEL,
                "--data=" + data,
                "--input-col=body",
                "--label-col=order",
                "--by=meta.shop",
                "--reward=" + reward,
                "--max-tokens=2",
                "--out=" + out);

        assertThat(outcome.out())
                .as(outcome.err())
                .contains(
                        "records 0.00 → 0.00 (0 won, 0 lost)",
                        "reward/worth 2.00 → 2.00",
                        "food recall 0.00 → 0.00 (2 rows)",
                        "meta.shop is null reward/worth 4.00 → 4.00 (1 row)",
                        "Not scored: 1 row (column 'order' is null)");
        Dataset<Row> rows = SharedSpark.session().read().parquet(out.toString());
        assertThat(rows.count()).isEqualTo(4);
        assertThat(rows.schema().fields()[4].dataType().catalogString())
                .startsWith("struct<prediction:struct<size:bigint,food:string>,reason:string,text:string,");

        PolicyModel model = new PolicyModel().setSource(MODEL).setMaxTokens(2);
        EvaluatedTable result = new PolicyEvaluation()
                .add("", model)
                .add("", model)
                .setInputCol("body")
                .setLabelCol("order")
                .setBy("meta.shop")
                .setReward(reward)
                .evaluate(SharedSpark.session().read().json(data.toString()));
        assertThat(outcome.out()).isEqualToIgnoringNewLines(result.toString());
    }

    @Test
    void aRunIsNotScoredOnItsTrainingRows() throws IOException {
        String chat = """
                {"messages": [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "%s"}, \
                {"role": "assistant", "content": "Yes."}]}
                """;
        Path data = Files.createDirectory(folder.resolve("data"));
        Path train = Files.writeString(data.resolve("train.jsonl"), chat.formatted("One?") + chat.formatted("Two?"));
        Files.writeString(data.resolve("test.jsonl"), chat.formatted("Three?"));
        Path mixed = Files.writeString(folder.resolve("mixed.jsonl"), chat.formatted("Two?") + chat.formatted("Four?"));
        String run = folder.resolve("sft").toString();
        Waggle.Outcome trained = Waggle.spark(
                SharedSpark.MASTER,
                "train",
                "--method=sft",
                "--model=" + MODEL,
                "--data=" + data,
                "--steps=1",
                "--run=" + run);
        assertThat(trained.code()).as(trained.err()).isZero();
        Function<Path, Waggle.Outcome> compared =
                rows -> evaluate(MODEL, run, "--data=" + rows, "--reward=random", "--max-tokens=1");

        assertThat(compared.apply(data).out()).contains("on 1 row").doesNotContain("Not scored");
        assertThat(compared.apply(mixed).out()).contains("on 1 row", "Not scored: 1 row (in the training data of sft)");
        Path texts = Files.writeString(folder.resolve("texts.csv"), "prompt,answer\nTwo?,Yes.\nFour?,Yes.\n");
        assertThat(compared.apply(texts).out()).contains("Not scored: 1 row (in the training data of sft)");
        assertThat(compared.apply(train).err()).contains("no row is left without those in the training data of sft");
    }

    @Test
    void whatIsMissingOrWouldHaveNoEffectIsNamed() {
        assertThat(evaluate(MODEL, MODEL).err()).contains("Missing value: --data (several models are compared on");
        assertThat(evaluate(MODEL, "--by=shop").err()).contains("Invalid --by: it needs --data");
        assertThat(evaluate(MODEL, "--data=test.jsonl", "--samples=4").err())
                .contains("Invalid --samples: it does not go with --data");
        assertThat(evaluate(MODEL, "--data=test.jsonl", "--out=" + folder).err())
                .contains("it exists (choose another --out)");
    }
}
