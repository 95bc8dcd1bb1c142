package org.waggle.executor.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Adapters as PEFT saves them; the one that is changed here has rank 4, alpha 8, three targets and three layers. */
@Tag("slow")
class AdapterFolderTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OWN_TEMPLATE = "{% for m in messages %}<{{ m.role }}>{{ m.content }}{% endfor %}";

    @TempDir
    private Path folder;

    private final Storage storage = new Storage(new Configuration());
    private Path adapter = Path.of("");
    private Path base = Path.of("");

    @BeforeEach
    void copyAnAdapterAndItsBase() throws IOException {
        base = GoldenModels.copy("models/qwen3", folder);
        adapter = GoldenModels.copy("lora-qwen3", folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pissa", "pissa_niter_16", "olora", "OLoRA", "corda", "astra", "loftq", "lora_ga", "newer"})
    void whatTakesItsBeginningAwayFromTheBaseIsRefused(String beginning) throws IOException {
        configure("init_lora_weights", "\"%s\"".formatted(beginning));
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining("adapter_config.json: init_lora_weights is \"%s\" (must be".formatted(beginning))
                .hasMessageEndingWith("path_initial_model_for_weight_conversion, or merge it where it was trained)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "use_dora | true",
                "kasa_config | {\"beta\": 0.0001, \"gamma\": 0.001}",
                "monteclora_config | {\"num_samples\": 8}",
                "arrow_config | {\"top_k\": 3}",
                "rank_pattern | {\"q_proj\": 0}",
                "modules_to_save | \"lm_head\"",
                "trainable_token_indices | [0]",
                "bias | \"lora_only\"",
                "use_something_newer | true",
                "newer_config | {\"strength\": 2}"
            })
    void whatIsNoPlainLoraIsRefusedByName(String key, String value) throws IOException {
        configure(key, value);
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining("adapter_config.json: %s is ".formatted(key))
                .hasMessageContaining("(must be off: this option is not implemented; merge it");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "init_lora_weights | \"gaussian\"",
                "init_lora_weights | \"eva\"",
                "init_lora_weights | false",
                "fan_in_fan_out | true",
                "eva_config | {\"rho\": 1.0}",
                "loftq_config | {\"loftq_bits\": 4}",
                "auto_mapping | {\"base_model_class\": \"Qwen3ForCausalLM\", \"unsloth_fixed\": true}",
                "exclude_modules | [\"lm_head\"]",
                "target_modules | \"all-linear\"",
                "target_modules | \".*\\\\.layers\\\\..*_proj\"",
                "target_modules | [\"q_proj\", \"v_proj\", \"down_proj\", \"c_attn\"]",
                "target_modules | [\"model.layers.0.self_attn.q_proj\", \"model.layers.1.self_attn.q_proj\"]",
                "target_modules | null"
            })
    void whatTellsOfTrainingOrNamesTheTargetsOtherwiseChangesNothing(String key, String value) throws IOException {
        configure(key, value);
        assertThat(open().spec().adapter()).isEqualTo(new Lora(4, 8, List.of("down_proj", "q_proj", "v_proj")));
    }

    @Test
    void theDropoutRateIsKept() throws IOException {
        configure("lora_dropout", "0.1");
        assertThat(open().spec().files().get(AdapterConfig.FILE)).contains("\"lora_dropout\" : 0.1");
    }

    @ParameterizedTest
    @CsvSource({"embed_tokens, it lacks base_model.model.model.embed_tokens.weight", "mlp, it selects the linear layer"
    })
    void aModuleToSaveMustBeStoredAndNotLinear(String module, String message) throws IOException {
        configure("modules_to_save", "[\"%s\"]".formatted(module));
        assertThatThrownBy(this::open).isInstanceOf(RunException.class).hasMessageContaining(message);
    }

    @Test
    void aRankStabilizedAdapterIsScaledByTheRootOfItsRank() throws IOException {
        configure("use_rslora", "true");
        Model model = open();
        // 8 / √4 = 4, where a plain one has 8 / 4 = 2.
        assertThat(((Lora) model.spec().adapter()).scale()).isEqualTo(4);
        // As it is written again PEFT gives it the same scale: 16 / 4.
        assertThat(model.spec().files().get(AdapterConfig.FILE))
                .contains("\"lora_alpha\" : 16.0", "\"use_rslora\" : false");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "base_model.model.model.embed_tokens.weight",
                "base_model.model.lm_head.weight",
                "base_model.model.model.embed_tokens.lora_embedding_A",
                "base_model.model.model.layers.0.self_attn.q_proj.base_layer.bias",
                "base_model.model.model.layers.0.self_attn.q_proj.lora_magnitude_vector"
            })
    void aTensorThatNoTargetExplainsIsRefusedByName(String tensor) throws IOException {
        save(tensor);
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining("adapter_model.safetensors: it has " + tensor)
                .hasMessageContaining(
                        "(must contain exactly the LoRA A and B matrices of its target modules, and its modules_to_save; merge it");
    }

    @Test
    void aTargetWithoutTensorsIsRefusedByName() throws IOException {
        configure("target_modules", "[\"q_proj\", \"v_proj\", \"down_proj\", \"o_proj\"]");
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining(
                        "it lacks base_model.model.model.layers.0.self_attn.o_proj.lora_A.weight and 5 more (must contain");
    }

    @Test
    void aHeadThatIsAdaptedIsRefused() throws IOException {
        save("base_model.model.lm_head.lora_A.weight");
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining("Invalid targets: lm_head (must be among [");
    }

    @Test
    void anAdapterThatPythonPickledIsRefusedWithWhatToDo() throws IOException {
        Files.move(adapter.resolve(WeightFiles.ADAPTER), adapter.resolve("adapter_model.bin"));
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining(
                        "it has adapter_model.bin instead of adapter_model.safetensors (load it with PEFT");
    }

    @Test
    void anAdapterWithoutATokenizerHasThatOfItsBase() throws IOException {
        Model model = open();
        assertThat(model.hints()).isEmpty();
        assertThat(model.spec().files())
                .containsEntry(Tokenizer.RULES_FILE, Files.readString(base.resolve(Tokenizer.RULES_FILE)));
        assertThat(new ModelFolder(storage, storage.qualified(adapter.toString())).tokenizer())
                .containsKey(Tokenizer.RULES_FILE);
    }

    @Test
    void theChatTemplateThatItWasTrainedWithIsUsed() throws IOException {
        giveItsBasesTokenizer();
        assertThat(open().hints()).isEmpty();
        Files.writeString(adapter.resolve(ChatTemplate.FILE), OWN_TEMPLATE);
        Model model = open();
        assertThat(model.spec().files()).containsEntry(ChatTemplate.FILE, OWN_TEMPLATE);
        assertThat(model.hints()).isEmpty();
    }

    @Test
    void aBegunRunContinuesWithoutTheTensorsForATower() throws IOException {
        Model model = open();
        Map<String, String> files = new TreeMap<>(model.spec().files());
        files.put(ImageProcessor.SKIPPED_TENSOR, "visual.lora_B.weight");
        Model skipping = new Model(model.spec().with(model.spec().adapter(), files), model.weights(), model.base());

        Model resumed = ModelMigration.asSaved(skipping, storage, storage.qualified(folder.toString()));

        assertThat(resumed.spec().files()).isEqualTo(model.spec().files());
    }

    @Test
    void fullWeightsBesideAnAdapterAreReportedAsUnused() throws IOException {
        giveItsBasesTokenizer();
        Files.writeString(adapter.resolve("model.safetensors"), "");
        assertThat(open().hints())
                .map(Warning::message)
                .singleElement()
                .asString()
                .contains("holds both an adapter and full weights");
    }

    @Test
    void aTemplateThatOnlyTheBaseHasIsKept() throws IOException {
        giveItsBasesTokenizer();
        Path config = adapter.resolve(Tokenizer.CONFIG_FILE);
        ObjectNode without = (ObjectNode) JSON.readTree(config.toFile());
        without.remove("chat_template");
        Files.writeString(config, without.toString());
        Files.writeString(base.resolve(ChatTemplate.FILE), OWN_TEMPLATE);
        Model model = open();
        assertThat(model.spec().files()).containsEntry(ChatTemplate.FILE, OWN_TEMPLATE);
        assertThat(model.hints()).isEmpty();
    }

    @Test
    void aTemplateBesideAnAdapterWithoutRulesIsUsedToo() throws IOException {
        ObjectNode config =
                (ObjectNode) JSON.readTree(base.resolve(Tokenizer.CONFIG_FILE).toFile());
        Files.writeString(
                adapter.resolve(Tokenizer.CONFIG_FILE),
                config.put("chat_template", OWN_TEMPLATE).toString());
        Files.writeString(base.resolve(ChatTemplate.FILE), "{{ messages }}");
        Map<String, String> files = open().spec().files();
        assertThat(files).doesNotContainKey(ChatTemplate.FILE);
        assertThat(JSON.readTree(files.get(Tokenizer.CONFIG_FILE))
                        .path("chat_template")
                        .asText())
                .isEqualTo(OWN_TEMPLATE);
    }

    @Test
    void newTokensAreUsedWhereTheBaseHasRoomAndRefusedWhereItHasNone() throws IOException {
        giveItsBasesTokenizer();
        int last = JSON.readTree(base.resolve("config.json").toFile())
                        .path("vocab_size")
                        .asInt()
                - 1;
        addToken("<|turn|>", last);
        assertThat(open().spec().files().get(Tokenizer.RULES_FILE)).contains("<|turn|>");
        addToken("<|end|>", last + 1);
        assertThatThrownBy(this::open)
                .isInstanceOf(RunException.class)
                .hasMessageContaining("token %d is '<|end|>', but the base model has only %d embeddings"
                        .formatted(last + 1, last + 1));
    }

    @Test
    void aPaddingTooManyLeavesTheTokenizerOfTheBase() throws IOException {
        giveItsBasesTokenizer();
        int vocabulary = JSON.readTree(base.resolve("config.json").toFile())
                .path("vocab_size")
                .asInt();
        addToken("[PAD]", vocabulary);
        Path config = adapter.resolve(Tokenizer.CONFIG_FILE);
        ObjectNode changed = (ObjectNode) JSON.readTree(config.toFile());
        Files.writeString(
                config,
                changed.put("pad_token", "[PAD]")
                        .put("chat_template", OWN_TEMPLATE)
                        .toString());
        Map<String, String> files = open().spec().files();
        assertThat(files).containsEntry(Tokenizer.RULES_FILE, Files.readString(base.resolve(Tokenizer.RULES_FILE)));
        assertThat(files.get(Tokenizer.CONFIG_FILE)).contains(OWN_TEMPLATE).doesNotContain("[PAD]");
    }

    @Test
    void theAdaptersEosTokenReachesTheConfigurationOfAMergedModel() throws IOException {
        giveItsBasesTokenizer();
        Files.writeString(base.resolve(Tokenizer.CONFIG_FILE), "{\"eos_token\": \"<|endoftext|>\"}");
        Files.writeString(adapter.resolve(Tokenizer.CONFIG_FILE), "{\"eos_token\": \"<|im_start|>\"}");
        Map<String, String> files = open().spec().files();
        try (Tokenizer tokenizer = Tokenizer.of(
                Files.readString(adapter.resolve(Tokenizer.RULES_FILE)),
                Files.readString(adapter.resolve(Tokenizer.CONFIG_FILE)))) {
            int id = tokenizer.encode("<|im_start|>")[0];
            assertThat(JSON.readTree(files.get(ModelFolder.CONFIG))
                            .at("/eos_token_id")
                            .asInt(-1))
                    .isEqualTo(id);
            assertThat(JSON.readTree(files.get(ModelFolder.GENERATION))
                            .at("/eos_token_id/0")
                            .asInt(-1))
                    .isEqualTo(id);
        }
    }

    private Model open() {
        return new ModelFolder(storage, storage.qualified(adapter.toString()))
                .model("policy", new PromptRecipe.Plain());
    }

    private void configure(String key, String json) throws IOException {
        Path config = adapter.resolve(AdapterConfig.FILE);
        ObjectNode changed = (ObjectNode) JSON.readTree(config.toFile());
        changed.set(key, JSON.readTree(json));
        Files.writeString(config, changed.toString());
    }

    private void giveItsBasesTokenizer() throws IOException {
        for (String name : List.of(Tokenizer.RULES_FILE, Tokenizer.CONFIG_FILE)) {
            Files.copy(base.resolve(name), adapter.resolve(name));
        }
    }

    private void addToken(String content, int id) throws IOException {
        Path rules = adapter.resolve(Tokenizer.RULES_FILE);
        ObjectNode changed = (ObjectNode) JSON.readTree(rules.toFile());
        changed.withArray("added_tokens")
                .addObject()
                .put("id", id)
                .put("content", content)
                .put("single_word", false)
                .put("lstrip", false)
                .put("rstrip", false)
                .put("normalized", false)
                .put("special", true);
        Files.writeString(rules, changed.toString());
    }

    /** Saves the adapter with one tensor more. */
    private void save(String further) throws IOException {
        org.apache.hadoop.fs.Path to = storage.qualified(adapter.toString());
        List<TensorSpec> tensors = new ArrayList<>();
        List<float[]> values = new ArrayList<>();
        try (WeightFiles files = WeightFiles.open(storage, new org.apache.hadoop.fs.Path(to, WeightFiles.ADAPTER))) {
            for (String name : files.names()) {
                TensorSpec spec = files.spec(name);
                float[] read = new float[(int) (spec.shape()[0] * spec.shape()[1])];
                files.read(name, 0, read, 0, read.length);
                tensors.add(new TensorSpec(name, Dtype.F32, spec.shape()));
                values.add(read);
            }
        }
        tensors.add(new TensorSpec(further, Dtype.F32, new long[] {1, 2}));
        values.add(new float[2]);
        Files.delete(adapter.resolve(WeightFiles.ADAPTER));
        try (WeightFilesWriter writer = WeightFilesWriter.create(
                storage, to, WeightFiles.ADAPTER, tensors, WeightFilesWriter.LARGEST_FILE_BYTES)) {
            for (float[] each : values) {
                writer.write(FloatBytes.of(each));
            }
            writer.finish();
        }
    }
}
