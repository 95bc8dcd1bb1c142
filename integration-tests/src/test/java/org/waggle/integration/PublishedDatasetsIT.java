package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Common datasets get no warning. The rows are made up, with the columns and files of the published ones. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class PublishedDatasetsIT {
    private static final String RL = DataPreview.GRPO;
    private static final String QUESTION = "What is the sum of # and 2?";
    private static final String SOLUTION = "Adding the two numbers, we find that the sum is $\\\\boxed{#}$.";
    private static final String USER = "{'role':'user','content':'" + QUESTION + "'}";
    private static final String CHAT = "[" + USER + ",{'role':'assistant','content':'It is # more than two.'}]";
    private static final String WORSE = "[" + USER + ",{'role':'assistant','content':'I do not know that.'}]";
    private static final String SHARD = "-00000-of-00001";

    @TempDir
    private Path folder;

    /**
     * A dataset.
     *
     * @param files its data files, separated by spaces; all have the same columns
     * @param row in which # stands for the row's number, and ? for a boolean that alternates
     */
    record Published(String name, List<String> phases, String files, String row) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Published> math() {
        return Stream.of(
                new Published(
                        "GSM8K",
                        List.of(RL, "sft"),
                        "main/train@.jsonl main/test@.jsonl socratic/train@.jsonl socratic/test@.jsonl",
                        "{'question':'%s','answer':'We add them all up.\\n#### 7'}".formatted(QUESTION)),
                new Published(
                        "NuminaMath-CoT",
                        List.of(RL, "sft"),
                        "data/train@.jsonl data/test@.jsonl",
                        "{'source':'cn_k1#','problem':'%s','solution':'%s','messages':[%s,{'role':'assistant','content':'%2$s'}]}"
                                .formatted(QUESTION, SOLUTION, USER)),
                new Published(
                        "NuminaMath-1.5",
                        List.of(RL),
                        "data/train@.jsonl",
                        ("{'problem':'%s','solution':'%s','answer':'#','problem_type':'Logic and Puzzles','question_type':'math-word-problem',"
                                        + "'problem_is_valid':'Yes','solution_is_valid':'Yes','source':'olympiads','synthetic':?}")
                                .formatted(QUESTION, SOLUTION)),
                new Published(
                        "DAPO-Math",
                        List.of(RL),
                        "data/dapo-math-17k.parquet",
                        ("{'data_source':'math_dapo','prompt':[%s],'ability':'MATH','reward_model':{'ground_truth':'#',"
                                        + "'style':'rule-lighteval/MATH_v2'},'extra_info':{'index':'9a9b6eb4-a1cb-49d1-8c1e-62eaf2f7407#'}}")
                                .formatted(USER)));
    }

    static Stream<Published> reasoning() {
        return Stream.of(
                new Published(
                        "OpenR1-Math",
                        List.of(RL, "sft"),
                        "data/train@.parquet",
                        ("{'problem':'%s','solution':'%s','answer':'#','problem_type':'Number Theory','question_type':'MCQ',"
                                        + "'source':'olympiads','uuid':'586fd646-76d6-5070-8c81-9993ab9d855#','is_reasoning_complete':[true,?],"
                                        + "'generations':['It is # more than two.','Let me think about this problem for a while.'],"
                                        + "'correctness_math_verify':[true,?],'correctness_llama':[?],'finish_reasons':['stop','length'],"
                                        + "'correctness_count':#,'messages':%s}")
                                .formatted(QUESTION, SOLUTION, CHAT)),
                new Published(
                        "DeepScaleR",
                        List.of(RL),
                        "deepscaler.json",
                        "{'problem':'%s','answer':'#','solution':'%s'}".formatted(QUESTION, SOLUTION)),
                new Published(
                        "MetaMathQA",
                        List.of("sft"),
                        "MetaMathQA-395K.json",
                        ("{'type':'GSM_Rephrased','query':'%s','original_question':'If one adds two to #, which number results?',"
                                        + "'response':'%s'}")
                                .formatted(QUESTION, SOLUTION)));
    }

    static Stream<Published> chat() {
        return Stream.of(
                new Published(
                        "Dolly",
                        List.of("sft"),
                        "databricks-dolly-15k.jsonl",
                        "{'instruction':'%s','context':'Two is a prime.','response':'It is larger.','category':'closed_qa#'}"
                                .formatted(QUESTION)),
                new Published(
                        "UltraChat",
                        List.of("sft"),
                        "data/train_sft@.jsonl data/test_sft@.jsonl data/train_gen@.jsonl data/test_gen@.jsonl",
                        "{'prompt':'%s','prompt_id':'%s#','messages':%s}".formatted(QUESTION, "f0".repeat(32), CHAT)),
                new Published(
                        "Tulu 3",
                        List.of("sft"),
                        "data/train@.jsonl",
                        "{'id':'oasst1_#','messages':%s,'source':'ai2-adapt-dev/oasst1_converted'}".formatted(CHAT)),
                new Published(
                        "SmolTalk",
                        List.of("sft"),
                        "all/train@.jsonl all/test@.jsonl apigen-80k/train@.jsonl",
                        "{'messages':%s,'source':'smol-magpie-ultra'}".formatted(CHAT)),
                new Published(
                        "OpenHermes",
                        List.of("sft"),
                        "openhermes2_5.json",
                        ("{'conversations':[{'from':'human','value':'%s','weight':0.0},{'from':'gpt','value':'It is larger.','weight':1.0}],"
                                        + "'source':'LMSys Chatbot Arena','category':'orca','custom_instruction':?,'topic':'Theory of whole numbers',"
                                        + "'model_name':'GPT-4','model':'gpt-4','skip_prompt_formatting':?,'views':#,'language':'English','id':'a#',"
                                        + "'title':'Sum of two numbers','idx':'#','hash':[12,#,7],'avatarUrl':'https://example.com/#.png','system_prompt':null}")
                                .formatted(QUESTION)),
                new Published(
                        "TL;DR",
                        List.of("sft"),
                        "data/train@.jsonl data/validation@.jsonl data/test@.jsonl",
                        "{'prompt':'SUBREDDIT: r/math POST: %s TL;DR:','completion':' A sum.'}".formatted(QUESTION)));
    }

    static Stream<Published> preferences() {
        return Stream.of(
                new Published(
                        "UltraFeedback, binarized",
                        List.of("dpo", "sft"),
                        "data/train_prefs@.jsonl data/test_prefs@.jsonl data/train_sft@.jsonl data/train_gen@.jsonl",
                        "{'prompt':'%s','prompt_id':'e#','chosen':%s,'rejected':%s,'messages':%2$s,'score_chosen':#.5,'score_rejected':#}"
                                .formatted(QUESTION, CHAT, WORSE)),
                new Published(
                        "UltraFeedback",
                        List.of("dpo"),
                        "flan.jsonl truthful_qa.jsonl",
                        ("{'source':'flan_v2_niv2','instruction':'%s','models':['alpaca-7b','gpt-4'],'completions':[{'model':'gpt-4',"
                                        + "'response':'Larger.','critique':'It is right.','overall_score':8},{'model':'alpaca-7b','response':'No.',"
                                        + "'critique':'It is wrong.','overall_score':2}],'correct_answers':['It is larger than two'],'incorrect_answers':['None']}")
                                .formatted(QUESTION)),
                new Published(
                        "HH",
                        List.of("dpo"),
                        "helpful-base/train.jsonl helpful-base/test.jsonl harmless-base/train.jsonl",
                        "{'chosen':'\\n\\nHuman: %s\\n\\nAssistant: Larger.','rejected':'\\n\\nHuman: %1$s\\n\\nAssistant: No.'}"
                                .formatted(QUESTION)),
                new Published(
                        "Orca pairs",
                        List.of("dpo"),
                        "orca_rlhf.jsonl",
                        "{'system':'You are helpful.','question':'%s','chosen':'Larger.','rejected':'No.'}"
                                .formatted(QUESTION)));
    }

    @ParameterizedTest
    @MethodSource({"math", "reasoning", "chat", "preferences"})
    void aDatasetThatIsReadAsMeantGetsNoWarning(Published dataset) throws IOException {
        DataPreview data = new DataPreview(folder);
        int first = 0;
        for (String file : dataset.files().replace("@", SHARD).split(" ", -1)) {
            write(data, "set/" + file, dataset.row(), first);
            first += 3;
        }
        Files.writeString(folder.resolve("set/README.md"), "A dataset.");
        if (dataset.name().equals("HH")) {
            data.file("set/red-team-attempts/red_team_attempts.jsonl", "{'transcript':'Human: Hi','rating':0}");
        }

        for (String phase : dataset.phases()) {
            String shown = data.shown("{path: '%s'}".formatted(folder.resolve("set")), phase, "rewards.r=math");

            assertThat(data.warnings()).as(shown).isEmpty();
        }
    }

    private void write(DataPreview data, String file, String row, int first) throws IOException {
        String[] rows = IntStream.range(first, first + 3)
                .mapToObj(i -> row.replaceAll("(?<!#)#(?!#)", String.valueOf(i))
                        .replaceAll("\\?(?=[,}\\]])", String.valueOf(i % 2 == 0)))
                .toArray(String[]::new);
        if (!file.endsWith(".parquet")) {
            data.file(file, rows);
            return;
        }
        data.file("rows.jsonl", rows);
        data.asParquet("rows.jsonl", file);
    }
}
