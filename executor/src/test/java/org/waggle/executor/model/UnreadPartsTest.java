package org.waggle.executor.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.executor.model.export.ExportDtype;
import org.waggle.executor.model.export.ModelExport;
import org.waggle.executor.rollout.inference.ModelLoader;

@Tag("slow")
class UnreadPartsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private final Storage storage = new Storage(new Configuration());
    private Path model = Path.of("");
    private Path adapter = Path.of("");

    @BeforeEach
    void copyAModelAndItsAdapter() throws IOException {
        model = GoldenModels.copy("models/qwen3", folder);
        adapter = GoldenModels.copy("lora-qwen3", folder);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lora_adapter/adapter_model.safetensors",
                "adapter_model.safetensors",
                "adapter_model.bin",
                "new_embeddings.safetensors",
                "model-00001-of-00002.safetensors",
                "value_head.pt",
                "best/model.safetensors",
                "actor/huggingface/pytorch_model.bin"
            })
    void aWeightsFileThatIsNotReadIsNamed(String file) throws IOException {
        create(model, file);

        assertThat(message(model, "unread-weights")).contains("are not read: " + file + " (");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // SmolLM2, Llama, Mistral, and models that were converted for other runtimes.
                "onnx/model.onnx onnx/model_q4.onnx runs/Oct31/events.out.tfevents.1 training_args.bin",
                "original/consolidated.00.pth original/params.json original/tokenizer.model",
                "consolidated.safetensors params.json",
                "gemma-2b.gguf model.nemo model.fp16.safetensors",
                "pytorch_model.bin pytorch_model-00001-of-00002.bin tf_model.h5 flax_model.msgpack",
                "openvino/openvino_model.bin coreml/float32.mlpackage/weights/weight.bin .cache/old.safetensors",
                // The output folder and a checkpoint of transformers' Trainer.
                "checkpoint-500/model.safetensors checkpoint-500/optimizer.pt last-checkpoint/model.safetensors",
                "optimizer.pt scheduler.pt scaler.pt rng_state.pth rng_state_1.pth global_step5/mp_rank_00.pt",
                // Waggle's value head, and the output folder of waggle.trl.
                "critic/critic.safetensors critic.safetensors",
                "run-2/recipe.yaml run-2/checkpoints/step-000001/policy/model.safetensors",
                "inputs/from-memory-0123456789abcdef/model.safetensors replaced-0123abcd/model.safetensors"
            })
    void copiesAndTrainingStateAreNotReported(String files) throws IOException {
        create(model, files.split(" ", -1));

        assertThat(hints(model)).isEmpty();
    }

    @Test
    void theShardsOfAnIndexAreReadUnlessASingleFileHidesThem() throws IOException {
        Path sharded = GoldenModels.copy("models/qwen2", folder);
        assertThat(hints(sharded)).isEmpty();

        Path single = export(sharded, ModelExport.Contents.MERGED).resolve("model.safetensors");
        Files.copy(single, sharded.resolve("model.safetensors"));

        assertThat(message(sharded, "unread-weights"))
                .contains("model-00001-of-00011.safetensors, ", "model-00011-of-00011.safetensors (");
    }

    @Test
    void filesBesideAnAdapterAndBesideItsBaseAreReported() throws IOException {
        create(adapter, "adapter_model.bin", "ref/adapter_model.safetensors", "new_embeddings.safetensors");
        create(model, "value_head.pt");

        assertThat(hints(adapter))
                .map(Warning::message)
                .satisfiesExactly(
                        hint -> assertThat(hint).contains("lora-qwen3 has", "read: new_embeddings.safetensors ("),
                        hint -> assertThat(hint).contains("models/qwen3 has", "read: value_head.pt ("));
    }

    @Test
    void followingTheAdviceAboutAnAdapterInASubfolderEndsTheWarning() throws IOException {
        Path inner = Files.move(adapter, model.resolve("lora_adapter"));
        assertThat(message(model, "unread-weights")).contains("pass %s as the model".formatted(inner));

        edit(inner.resolve("adapter_config.json"), "{\"base_model_name_or_path\": \"%s\"}".formatted(model));

        assertThat(hints(inner)).isEmpty();
    }

    @Test
    void aBaseInsideItsAdaptersFolderIsRead() throws IOException {
        Path inner = Files.move(model, adapter.resolve("base"));
        edit(adapter.resolve("adapter_config.json"), "{\"base_model_name_or_path\": \"%s\"}".formatted(inner));

        assertThat(hints(adapter)).isEmpty();
    }

    @Test
    void anotherModelOrAdapterInASubfolderIsNoPartOfIt() throws IOException {
        Path elsewhere = folder.resolve("elsewhere");
        Files.move(GoldenModels.copy("models/qwen3", elsewhere), model.resolve("best"));
        Files.move(GoldenModels.copy("lora-qwen3", elsewhere), adapter.resolve("final_checkpoint"));

        assertThat(hints(adapter)).isEmpty();
    }

    @Test
    void aLinkToTheFolderItselfEndsTheSearch() throws IOException {
        Files.createSymbolicLink(model.resolve("loop"), model);

        assertThat(hints(model)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(ModelExport.Contents.class)
    void anExportHasNoWarnings(ModelExport.Contents contents) {
        assertThat(hints(export(adapter, contents))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                config.json           | {"auto_map": {"AutoModelForCausalLM": "own.Net"}}      | custom-model-code        | not run: own.Net (
                tokenizer_config.json | {"auto_map": {"AutoTokenizer": [null, "own.Fast"]}}    | custom-model-code        | not run: own.Fast (
                tokenizer_config.json | {"auto_map": ["own.Slow", null]}                       | custom-model-code        | not run: own.Slow (
                tokenizer_config.json | {"split_special_tokens": true}                         | special-tokens-not-split | split_special_tokens
                chat_template.json    | {"chat_template": "{{ messages[0].content }}"}         | unread-chat-template     | as chat_template.jinja
                """)
    void aSettingThatChangesTheModelInTransformersIsReported(String file, String keys, String name, String text)
            throws IOException {
        edit(model.resolve(file), keys);

        assertThat(message(model, name)).contains(text);
    }

    @Test
    void theSettingsOfPublishedModelsAreNotReported() throws IOException {
        // As in Phi-4-mini, Qwen2.5 and Gemma 3.
        edit(model.resolve("config.json"), """
                {"auto_map": {"AutoConfig": "configuration_phi3.Phi3Config", "AutoTokenizer": "Xenova/gpt-4o",
                              "AutoModelForCausalLM": "modeling_phi3.Phi3ForCausalLM"}}""");
        edit(model.resolve("tokenizer_config.json"), "{\"split_special_tokens\": false, \"chat_template\": \"Hi\"}");
        edit(model.resolve("chat_template.json"), "{\"chat_template\": \"Hi\"}");

        assertThat(hints(model)).isEmpty();
    }

    @Test
    void aDamagedTemplateFileThatIsNotNeededIsOnlyAWarning() throws IOException {
        Files.writeString(model.resolve("chat_template.json"), "{");

        assertThat(message(model, "unread-chat-template")).contains("chat_template.json");
    }

    private Path export(Path source, ModelExport.Contents contents) {
        Path out = folder.resolve("exported");
        new ModelExport(storage, storage.qualified(out.toString()), ExportDtype.FLOAT32, contents)
                .write(open(source), Map.of());
        return out;
    }

    private Model open(Path source) {
        return new ModelLoader(storage)
                .read(source.toString(), ModelChoice.NEWEST)
                .model();
    }

    private List<Warning> hints(Path source) {
        return open(source).hints();
    }

    private String message(Path source, String name) {
        List<Warning> hints = hints(source);
        assertThat(hints).map(Warning::name).containsExactly(name);
        return hints.get(0).message();
    }

    private static void create(Path root, String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.createFile(root.resolve(file));
        }
    }

    private static void edit(Path file, String keys) throws IOException {
        ObjectNode json = Files.exists(file) ? (ObjectNode) JSON.readTree(file.toFile()) : JSON.createObjectNode();
        Files.writeString(file, json.setAll((ObjectNode) JSON.readTree(keys)).toString());
    }
}
