package org.waggle.flow.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.flow.policy.DiffusionShape;
import org.waggle.flow.schedule.Level;
import org.waggle.flow.schedule.Scheduler;

/** What opens, with which hints, and what is refused. test_diffusers.py compares the images with diffusers'. */
@Tag("slow")
class StableDiffusionFolderTest {
    private static final String UNET = "unet/diffusion_pytorch_model";

    @TempDir
    private Path root;

    private static DiffusionShape shape(Model model) {
        return (DiffusionShape) model.spec().shape();
    }

    @Test
    void whatOnlyTextModelsHaveIsRefused() throws IOException {
        ModelSpec spec = TinyPipeline.create(root).open().spec();

        assertThatThrownBy(spec::text).hasMessageContainingAll("generates image/png", "waggle generate --out");
        assertThatThrownBy(() -> spec.modality().asClassifier(1))
                .hasMessage("Cannot train a reward model from a model that generates image/png");
        assertThatThrownBy(() -> QuantizedModels.spec(spec, Quantization.NF4))
                .hasMessageContaining("only language and reward models can be quantized");
    }

    @Test
    void aDistilledModelStopsANewRunButNotInference() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.scheduler("LCMScheduler", "'clip_sample': false, 'steps_offset': 1");

        assertThat(pipeline.open().hints())
                .map(hint -> hint.ofInference().name())
                .filteredOn(new WarningsRecipe(false, List.of())::forbids)
                .containsExactly("distilled-diffusion-model");
    }

    @Test
    void trainingOnAGpuHasAWarning() throws IOException {
        assertThat(TinyPipeline.create(root).open().spec().modality().gpuWarnings())
                .singleElement()
                .asString()
                .contains("not bitwise reproducible");
    }

    @Test
    void anAdapterInThePipelinesFolderIsReportedButASingleFileCopyIsNot() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        for (String file : List.of("v1-5-pruned.safetensors", "floral.ckpt", "pytorch_lora_weights.safetensors")) {
            pipeline.write(file, "");
        }

        Model model = ModelSource.resolve(
                        TinyPipeline.STORAGE, pipeline.folder().folder().toString())
                .withUnreadParts(pipeline.open());

        assertThat(model.hints())
                .map(Warning::message)
                .singleElement()
                .asString()
                .contains("are not read: pytorch_lora_weights.safetensors (");
    }

    @Test
    void aCurrentFolderHasNoHintsAndIsWrittenAsFloat32() throws IOException {
        Model model = TinyPipeline.create(root).open();

        assertThat(model.hints()).isEmpty();
        assertThat(model.spec().files().get("text_encoder/config.json"))
                .contains("float32")
                .doesNotContain("float16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'clip_sample': true, 'steps_offset': 0", "'beta_schedule': 'linear'"})
    void anOutdatedSchedulerNeitherClipsNorEndsAtTimestepZero(String members) throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.scheduler("DDIMScheduler", members);

        Model model = pipeline.open();

        Scheduler scheduler = shape(model).pipeline().scheduler();
        assertThat(scheduler.levels(2)).map(Level::time).containsExactly(501.0, 1.0, -1.0);
        assertThat(scheduler.clean(scheduler.level(0.5)).limit()).isInfinite();
    }

    @ParameterizedTest
    @CsvSource({"0.7.2, 64", "0.8.0.dev0, 64", "0.9.0.dev0, 8", "0.10.0, 8", "0.43.0, 8"})
    void anEarlyReleasesSampleSizeIsAtLeast64(String version, int size) throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.write(
                "unet/config.json",
                Files.readString(root.resolve("unet/config.json")).replace("0.9.0", version));

        Model model = pipeline.open();

        assertThat(shape(model).pipeline().denoiser().latent().width()).isEqualTo(size);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEISMultistepScheduler", "DPMSolverSDEScheduler", "LMSDiscreteScheduler"})
    void ddimReplacesOtherSolversAlsoInAnExport(String name) throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.scheduler(name, "'use_karras_sigmas': true, 'lambda_min_clipped': -Infinity");

        Model model = pipeline.open();

        assertThat(model.hints()).isEmpty();
        assertThat(List.of(TinyPipeline.SCHEDULER, ModelIndex.FILE))
                .map(model.spec().files()::get)
                .allSatisfy(text -> assertThat(text).contains("DDIMScheduler").doesNotContain(name));
        assertThat(model.spec().files().get(TinyPipeline.SCHEDULER)).contains(": -Infinity");
    }

    @Test
    void ddimTakesTheStepsThatWouldLeaveDdpmsLargeVarianceInTheImage() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.scheduler("DDPMScheduler", "'variance_type': 'fixed_large'");

        Scheduler scheduler = shape(pipeline.open()).pipeline().scheduler();

        List<Level> few = scheduler.levels(10);
        List<Level> all = scheduler.levels(999);
        assertThat(scheduler.usual(few.get(0), few.get(1))).isEqualTo(scheduler.step(few.get(0), few.get(1), 0));
        assertThat(scheduler.usual(all.get(0), all.get(1)).std()).isCloseTo(Math.sqrt(0.02), within(1e-4));
    }

    @Test
    void aSafetyCheckerIsDownloadedButMayBeAbsent() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        String checker = "{'safety_checker': ['stable_diffusion', 'StableDiffusionSafetyChecker'], ";
        pipeline.write(
                ModelIndex.FILE, Files.readString(root.resolve(ModelIndex.FILE)).replace("{", checker));

        assertThat(new DiffusersFormat().alternatives(pipeline.folder())).containsExactly(SafetyChecker.WEIGHTS);
        assertThat(pipeline.open().spec().files().get(ModelIndex.FILE)).doesNotContain("StableDiffusionSafetyChecker");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "EDMEulerScheduler | 'rho': 7 | unsupported scheduler EDMEulerScheduler",
                "TCDScheduler | 'steps_offset': 1 | unsupported _class_name: TCDScheduler",
                "UniPCMultistepScheduler | 'use_flow_sigmas': true | unsupported use_flow_sigmas",
                "DDIMScheduler | 'trained_betas': [0.1] | trained_betas has 1 values",
                "DDIMScheduler | 'rescale_betas_zero_snr': true, 'timestep_spacing': 'trailing' | must be v_prediction"
            })
    void anotherProcessIsRefusedByName(String name, String members, String message) throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.scheduler(name, members);

        assertThatThrownBy(pipeline::open).hasMessageContainingAll(TinyPipeline.SCHEDULER, message);
    }

    @Test
    void quantizationIsRefused() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        assertThatThrownBy(() -> QuantizedModels.of(pipeline.open(), Quantization.NF4))
                .hasMessageContainingAll("Invalid quantization: nf4", "remove the setting");

        pipeline.write("unet/config.json", "{\"quantization_config\": {\"quant_method\": \"bitsandbytes\"}}");
        assertThatThrownBy(pipeline::open)
                .hasMessageContaining("unsupported quantization_config: bitsandbytes (use the");
    }

    @Test
    void aVariantIsReadOnlyIfANetworkLacksPlainWeights() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        Files.copy(root.resolve("text_encoder/model.safetensors"), root.resolve("text_encoder/model.fp16.safetensors"));
        Files.copy(root.resolve(UNET + ".safetensors"), root.resolve(UNET + ".non_ema.safetensors"));
        assertThat(new DiffusersFormat().files(pipeline.folder()))
                .noneMatch(file -> file.matches(".*(fp16|non_ema).*"));

        pipeline.move(UNET + ".safetensors", UNET + ".fp16.safetensors");

        assertThat(pipeline.open().hints()).isEmpty();
        assertThat(new DiffusersFormat().files(pipeline.folder()))
                .filteredOn(file -> file.endsWith(".safetensors"))
                .containsExactly(
                        "text_encoder/model.fp16.safetensors",
                        UNET + ".fp16.safetensors",
                        "vae/diffusion_pytorch_model.safetensors");
    }

    @Test
    void pickledWeightsAreNamedAndADownloadLooksForVariants() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.move(UNET + ".safetensors", UNET + ".bin");

        assertThatThrownBy(pipeline::open)
                .hasMessageContainingAll("diffusion_pytorch_model.bin is a pickle", "save_pretrained");
        assertThat(new DiffusersFormat().alternatives(pipeline.folder()))
                .containsExactly(UNET + "*.*.safetensors", UNET + ".safetensors.*.json");
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.5, 1})
    void aGuidanceScaleOfAtMostOneNeedsNoNegativePrompt(double scale) throws IOException {
        Model model = TinyPipeline.create(root).open();

        assertThat(2 * shape(model.with(new PromptRecipe.Guided(scale, ""))).tokensPerStep())
                .isEqualTo(shape(model).tokensPerStep());
    }

    @ParameterizedTest
    @CsvSource({
        "v1-5.safetensors, model.diffusion_model.out.0.weight, v1-5.safetensors, it is a single-file checkpoint",
        "v1-5.ckpt, any, '', its v1-5.ckpt is a single-file checkpoint",
        "pytorch_lora_weights.safetensors, unet.mid_block.to_q.lora_A.weight, '', load_lora_weights",
        "style.safetensors, lora_unet_mid_block_to_q.lora_down.weight, style.safetensors, it is a LoRA",
        "model.safetensors, lm_head.weight, model.safetensors, it is a single file"
    })
    void otherFormsOfAModelAreNamed(String file, String tensor, String source, String message) throws IOException {
        TinyPipeline folder = new TinyPipeline(root);
        folder.weights("new.safetensors", List.of(new Parameter(tensor, List.of(1), 0, Role.OTHER)));
        folder.move("new.safetensors", file);

        assertThatThrownBy(() -> new RunFolders(TinyPipeline.STORAGE)
                        .modelFolder(root.resolve(source).toString(), ModelChoice.NEWEST))
                .hasMessageContaining(message);
    }

    @Test
    void allVectorsOfAnEmbeddingCountOnceTowardsThePromptsLength() throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.write("tokenizer/added_tokens.json", "{'<toy>': 2, '<toy>_1': 3, '<toy>_2': 4, '<cat>': 5}");

        DiffusionShape shape = shape(pipeline.open());

        shape.validate(new int[] {0, 5, 5, 1});
        for (int[] prompt : List.of(new int[] {0, 2, 1}, new int[] {0, 2, 3, 4, 1})) {
            assertThatThrownBy(() -> shape.validate(prompt)).hasMessageContaining("Invalid prompt: 5 tokens");
        }
    }

    @Test
    void aComponentPointsToItsPipeline() throws IOException {
        TinyPipeline.create(root);

        assertThatThrownBy(new TinyPipeline(root.resolve("unet"))::open)
                .hasMessageContaining("one component of a diffusers pipeline");
    }
}
