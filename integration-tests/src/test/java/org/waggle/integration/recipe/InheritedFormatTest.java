package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.PromptRecipe.Chat;
import org.waggle.common.recipe.PromptRecipe.Plain;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.OfflineContext;
import org.waggle.executor.prompt.task.RowTask;

/** A recipe takes what it leaves unstated from the way its model was trained. */
class InheritedFormatTest {
    private static final String RECIPE = "models: {policy: models/trained}\ntask: sums.jsonl\nrewards: math\n";
    private static final Chat CHAT = new Chat("Be: \"brief\".", Map.of("enable_thinking", "false"), ToolFormat.HERMES);
    private static final CompletionLimits LIMITS = new CompletionLimits(900, List.of("END"), false);
    private static final TrainedFormat TRAINED = new TrainedFormat(CHAT, Map.of(), Map.of(), "", Optional.of(LIMITS));
    private static final TrainedFormat PLAIN = new TrainedFormat(new Plain());
    private static final TrainedFormat PUBLISHED = ShippedRecipe.SMOLLM2.format();

    /** Only the phase {@code sft} has long completions. */
    private record Context(TrainedFormat trained, Optional<TrainedFormat> evaluated) implements OfflineContext {
        @Override
        public Cluster cluster() {
            return new Cluster(1, 2, 0);
        }

        @Override
        public Checkpoint checkpoint(String folder) {
            return Records.with(ShippedRecipe.SMOLLM2, "format", trained);
        }

        @Override
        public Optional<CompletionLimits> limitsOfData(String phase) {
            return Optional.of(new CompletionLimits(1200, List.of(), false)).filter(any -> phase.equals("sft"));
        }

        @Override
        public String format(String path) {
            return "jsonl";
        }

        @Override
        public Map<String, String> columns(String path, String format) {
            return Map.of(path.startsWith("chats") ? "messages" : "prompt", "question", "answer", "answer");
        }

        @Override
        public Map<String, String> columnsOfTable(String name, String sql) {
            return columns(name, "");
        }

        @Override
        public Map<String, String> columnsOfSamples(String sql) {
            return columns("", "");
        }
    }

    @Test
    void thePromptSettingsAreThoseOfTheModel() {
        assertThat(prompts(TRAINED)).isEqualTo(CHAT);
        assertThat(prompts(PLAIN)).isEqualTo(new Plain());
        assertThat(prompts(PUBLISHED)).isEqualTo(new Chat("", Map.of()));
    }

    @Test
    void aDiffusionModelKeepsItsGuidance() {
        PromptRecipe guided = new PromptRecipe.Guided(4.5, "blurry");

        assertThat(prompts(new TrainedFormat(guided))).isEqualTo(guided);
    }

    @Test
    void aStatedTypeReplacesThemAll() {
        assertThat(prompts(TRAINED, "models.policy.prompts=plain")).isEqualTo(new Plain());
        assertThat(prompts(TRAINED, "models.policy.prompts={type: chat}")).isEqualTo(new Chat("", Map.of()));
        assertThat(prompts(PLAIN, "models.policy.prompts=chat")).isEqualTo(new Chat("", Map.of()));
    }

    @Test
    void keysWithoutATypeKeepTheOthers() {
        assertThat(prompts(TRAINED, "models.policy.prompts.system=''"))
                .isEqualTo(new Chat("", CHAT.variables(), ToolFormat.HERMES));
        assertThat(prompts(TRAINED, "models.policy.prompts={variables: {effort: '1'}}"))
                .isEqualTo(
                        new Chat(CHAT.system(), Map.of("enable_thinking", "false", "effort", "1"), ToolFormat.HERMES));
    }

    @Test
    void aPlainModelBecomesAChatModelOnConversationsOrWithANewTemplate() {
        String ownTexts = "phases=[{type: sft, task: sums.jsonl}, grpo]";

        assertThat(prompts(PLAIN, "task=chats.jsonl")).isInstanceOf(Chat.class);
        assertThat(prompts(PLAIN, "task=chats.jsonl", ownTexts)).isInstanceOf(Plain.class);
        assertThat(prompts(PLAIN, "models.policy.chat-template=x")).isInstanceOf(Chat.class);
        assertThat(prompts(TRAINED, "models.policy.chat-template=x")).isEqualTo(CHAT);
    }

    @Test
    void anEvaluatedModelBringsItsOwnFormat() {
        RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY, new Context(PUBLISHED, Optional.of(TRAINED)));

        Recipe recipe = reader.read("my.yaml", RECIPE, List.of());

        assertThat(recipe.trained().prompts()).isEqualTo(CHAT);
        assertThat(evaluated(recipe)).isEqualTo(LIMITS);
    }

    @Test
    void samplersAndEvaluatorsEndWhereTheModelDid() {
        Recipe recipe = read(TRAINED);

        assertThat(List.of(sampled(recipe, 0), evaluated(recipe))).containsOnly(LIMITS);
        assertThat(evaluated(read(TRAINED, "phases=[{type: sft, name: short}]")))
                .isEqualTo(LIMITS);
    }

    @Test
    void statedLimitsWin() {
        Recipe recipe = read(TRAINED, "phases.grpo.sampler.settings={max-tokens: 9, stop: []}");

        assertThat(List.of(sampled(recipe, 0), evaluated(recipe)))
                .containsOnly(new CompletionLimits(9, List.of(), false));
    }

    @Test
    void theLimitsOfEpisodesDoNotApplyToSingleTurns() {
        CompletionLimits ofEpisodes = new CompletionLimits(2000, List.of("END"), true);

        assertThat(sampled(read(new TrainedFormat(CHAT, Map.of(), Map.of(), "", Optional.of(ofEpisodes))), 0))
                .isEqualTo(new CompletionLimits(512, List.of(), false));
    }

    @Test
    void onlyPhasesAfterASupervisedOneAllowForItsCompletions() {
        Recipe recipe = read(TRAINED, "phases=[grpo, sft, grpo]");

        assertThat(sampled(recipe, 0)).isEqualTo(LIMITS);
        assertThat(List.of(sampled(recipe, 2), evaluated(recipe)))
                .containsOnly(new CompletionLimits(1200, List.of("END"), false));
    }

    @Test
    void aRunThatBeganWithoutTheFormatResumesAsItWas() {
        Recipe stored = read(PUBLISHED);
        String yaml = new RecipeWriter(ShippedRecipe.REGISTRY).write(stored);
        BegunRun run = new BegunRun("stored", yaml, Optional.of(RECIPE), false, note -> {});

        Map<String, String> extract = Map.of("answer", "So (.+)");
        TrainedFormat extracting = new TrainedFormat(CHAT, Map.of("answer", "answer"), extract, "", Optional.empty());

        assertThat(((RowTask) read(extracting).task()).extract()).isEqualTo(extract);
        for (TrainedFormat format : List.of(TRAINED, PLAIN, extracting)) {
            assertThat(reader(format).continuing(Optional.of(run)).read("my.yaml", RECIPE, List.of()))
                    .isEqualTo(stored);
        }
    }

    private static RecipeReader reader(TrainedFormat format) {
        return new RecipeReader(ShippedRecipe.REGISTRY, new Context(format, Optional.empty()));
    }

    private static Recipe read(TrainedFormat format, String... overrides) {
        return reader(format).read("my.yaml", RECIPE, List.of(overrides));
    }

    private static PromptRecipe prompts(TrainedFormat format, String... overrides) {
        return read(format, overrides).trained().prompts();
    }

    private static CompletionLimits sampled(Recipe recipe, int phase) {
        return limits(recipe.phases().get(phase).sampling().orElseThrow());
    }

    private static CompletionLimits evaluated(Recipe recipe) {
        return limits(recipe.evaluators().values().iterator().next().sampling());
    }

    private static CompletionLimits limits(SamplingSettings settings) {
        return new CompletionLimits(settings.maxTokens(), settings.stop(), false);
    }
}
