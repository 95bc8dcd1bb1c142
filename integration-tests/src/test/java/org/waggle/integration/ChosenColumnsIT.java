package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.TrainingRecipes;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.model.SavedSettings;
import org.waggle.executor.prompt.task.RowTask;

/**
 * A column that is named, or inherited from a model, waives only the checks of its own role. JSON is written with
 * single quotes, # is the row's number, and {@code <a/b>} alternates.
 */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ChosenColumnsIT {
    private static final String INPUT = "task.input-col=text";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    /** Returns why a run on six such rows stops; empty if it trains. */
    private String stop(String columns, String phase, String... overrides) throws IOException {
        String task = data.file(
                "a.jsonl",
                IntStream.range(0, 6)
                        .mapToObj(i -> "{%s}"
                                .formatted(columns)
                                .replace("#", String.valueOf(i))
                                .replaceAll("<([^<>/]*)/([^<>/]*)>", i % 2 == 0 ? "$1" : "$2"))
                        .toArray(String[]::new));
        try {
            data.shown(task, phase, overrides);
            return String.join("\n", data.refusals());
        } catch (RunException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void assertStop(String stop, String reason) {
        if (reason == null) {
            assertThat(stop).isEmpty();
        } else {
            assertThat(stop).contains(reason);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'response':'It is 9#.','is_correct':<true/false>  | is_correct may mark some as bad
        'response':'It is 9#.','ground_truth':'8#'        | replies that lack the right answer
        'response':'It is 9#.','label':<0/1>              | a class or a rating
        'answer':'<yes/no>','count':<19/1>                | how much each counts
        'output':['a#','b']                               | is a list
        'response':'It is 9#.','details':'The box of order # came open and wet.' |
        """)
    void aNamedInputLeavesTheOtherColumnsChecked(String columns, String reason) throws IOException {
        assertStop(stop("'text':'Item 7#?'," + columns, "sft", INPUT), reason);
    }

    @Test
    void theAdviceOfAStopWorksBesideANamedInput() throws IOException {
        String classes = "'text':'Item 7#?','response':'It is 9#.','label':<0/1>";

        assertThat(stop(classes, "sft", INPUT, "task.columns={completion: response, prompt: text}"))
                .isEmpty();
        assertThat(data.task().hasLabels()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBegunRunOrSeriesIsNotAskedAboutItsColumnsAgain(boolean isSeries) throws IOException {
        data.file("a.jsonl", "{'text':'A','response':'B','rating':1}");
        String given = "{models: '%s', task: {path: '%s', input-col: text}, phases: sft}"
                .formatted(data.model(), folder.resolve("a.jsonl"));
        SparkSession spark = SharedSpark.session();
        TrainingRecipes recipes = new TrainingRecipes(
                new RunResolutionContext(
                        HadoopSettings.storage(spark), spark.sparkContext().getConf()),
                warning -> {});
        Recipe first = recipes.read("my.yaml", given, List.of());
        String stored = new RecipeWriter(PhasePlugin.components()).write(first);

        Recipe next = recipes.readToContinue(
                "my.yaml",
                given,
                List.of(),
                new BegunRun("recipe.yaml", stored, Optional.of(given), isSeries, note -> {}));

        assertThat(((RowTask) first.task()).hasConfirmedColumns()).isFalse();
        assertThat(((RowTask) next.task()).hasConfirmedColumns()).isTrue();
        assertThat(next.task()).isEqualTo(first.task());
    }

    @Test
    void aNamedInputLeavesTheGroundTruthChecked() throws IOException {
        String columns = "'text':'Item 7#?','answer':{'value':'9#'}";

        assertThat(stop(columns, GRPO, INPUT, "rewards.r=exact-match")).contains("column 'answer' is an object");
        assertThat(stop(columns, GRPO, INPUT, "task.label-col=answer", "rewards.r=exact-match"))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        label    | 'label':'<billing/shipping>','id':#,'channel':'<web/phone>','created_at':'2026-03-1#','weight':2#.5 |
        label    | 'label':<0/1>,'rating':<1/5>,'status':'<failed/ok>','reasoning':'It says so in line #.' |
        team     | 'team':'<Billing/Legal>','score':<1/5>,'gold':'x#'  |
        label    | 'label':'<billing/shipping>','is_correct':<true/false> | is_correct may mark some as bad
        label    | 'label':'<billing/shipping>','sample_weight':<1/2>  | how much each counts
        response | 'response':'It is 9#.','rating':<1/5>               | rating may mark some as bad
        response | 'response':'It is 9#.','ground_truth':'8#'          |
        """)
    void aNamedLabelSettlesOnlyWhatTheTargetIs(String label, String columns, String reason) throws IOException {
        assertStop(stop("'text':'Item 7#?'," + columns, "sft", INPUT, "task.label-col=" + label), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'rating':<1/5>                                    | rating may mark some as bad
        'is_correct':<true/false>                         | is_correct may mark some as bad
        'context':'The shop has item 7# in stock.'        | not see column context
        'details':'The box of order # came open and wet.' |
        """)
    void inheritedColumnsConfirmNoOthers(String columns, String reason) throws IOException {
        Files.writeString(
                data.model().resolve(SavedSettings.COLUMNS_FILE),
                StoredPrompts.writeColumns(Map.of("prompt", "body", "completion", "reply"), Map.of(), ""));

        assertStop(stop("'body':'Item 7#?','reply':'It is 9#.'," + columns, "sft"), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'corrected_response':'It was 8#.' | column corrected_response differs from it
        'ground_truth':'8#'               | column 'messages' beside column 'ground_truth'
        'ground_truth':'9#'               |
        'corrected_response':'It is 9#.'  |
        """)
    void aChatLogIsNotImitatedAgainstItsCorrections(String columns, String reason) throws IOException {
        String chat = "'messages':[{'role':'user','content':'Item 7#?'},{'role':'assistant','content':'It is 9#.'}],";

        assertStop(stop(chat + columns, "sft"), reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'It is 9#.'     | '<safe/unsafe>'          | label may mark some as bad
        'It is 9#.'     | '<helpful/unhelpful>'    | label may mark some as bad
        'It is 9#.'     | '<factual/hallucinated>' | label may mark some as bad
        'It is 9#.'     | <2/5>                    | label may mark some as bad
        'It is 9#.'     | '<billing/shipping>'     |
        '<sport/world>' | <2/5>                    |
        '<safe/unsafe>' | '<safe/unsafe>'          |
        """)
    void aLabelThatMayRateTheReplyStopsSft(String reply, String label, String reason) throws IOException {
        assertStop(stop("'prompt':'Item 7#?','response':%s,'label':%s".formatted(reply, label), "sft"), reason);
    }
}
