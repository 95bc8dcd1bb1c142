package org.waggle.flow.policy;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.flow.denoise.Example;
import org.waggle.flow.image.Image;
import org.waggle.flow.image.ImageSources;
import org.waggle.flow.network.ClipText;
import org.waggle.flow.network.Extent;

/**
 * A diffusion or flow model without its denoiser's weights.
 *
 * @param guidance scale of classifier-free guidance; at most 1 for none
 */
public record DiffusionShape(Pipeline pipeline, double guidance, String negativePrompt) implements MediaShape {
    /** Share of SFT examples that lose their prompt, so that a guided model learns the unconditional prediction. */
    private static final double PROMPT_DROPOUT = 0.1;

    private static final int POSITIONS_PER_TOKEN = 4;

    /** The model with its pipeline's default guidance. */
    public DiffusionShape(Pipeline pipeline) {
        this(pipeline, pipeline.usual().guidance(), "");
    }

    boolean isGuided() {
        return guidance > 1;
    }

    @Override
    public String mediaType() {
        return pipeline.space().isPoints() ? Image.POINT : Image.PNG;
    }

    @Override
    public String weightsFile() {
        return pipeline.weightsFile();
    }

    @Override
    public LoraFile loraFile() {
        String component = weightsFile().substring(0, weightsFile().indexOf('/') + 1);
        return new LoraFile("pytorch_lora_weights.safetensors", component.replace('/', '.'));
    }

    @Override
    public SortedMap<String, Frozen> frozen() {
        return new TreeMap<>(pipeline.frozen());
    }

    @Override
    public Map<String, String> tokenizerFiles() {
        return pipeline.text().tokenizerFiles();
    }

    @Override
    public MediaShape with(PromptRecipe prompts) {
        if (prompts instanceof PromptRecipe.Plain) {
            return new DiffusionShape(pipeline);
        }
        if (!(prompts instanceof PromptRecipe.Guided guided)) {
            throw RunException.input("Invalid prompts: chat (must be plain or guided for a diffusion model)");
        }
        if (pipeline.text().encoders().isEmpty()) {
            throw RunException.input("Invalid guidance: the model is unconditional (remove the guidance scale)");
        }
        validate(pipeline.text().tokens(guided.negativePrompt()));
        return new DiffusionShape(pipeline, guided.scale(), guided.negativePrompt());
    }

    @Override
    public boolean readsPrompts() {
        return !pipeline.text().encoders().isEmpty();
    }

    @Override
    public int usualSteps() {
        return Math.min(pipeline.usual().steps(), pipeline.scheduler().maxSteps());
    }

    @Override
    public void validate(int[] prompt) {
        ClipText.requireFits(pipeline.text().expanded(prompt), pipeline.text().length());
    }

    @Override
    public void validate(SamplingSettings settings) {
        int max = pipeline.scheduler().maxSteps();
        if (settings.maxTokens() > max) {
            throw RunException.input(
                    "Invalid number of denoising steps: %d (must be at most %d)", settings.maxTokens(), max);
        }
        double temperature = settings.temperature() == 0 ? 0 : 1;
        if (!settings.equals(new SamplingSettings(temperature, 0, 1, 0, settings.maxTokens()))) {
            throw RunException.input(
                    "Invalid sampling settings: a diffusion model takes only max-tokens, its denoising steps, and"
                            + " temperature 0 or 1 (the sampler sde has a noise level)");
        }
    }

    @Override
    public TrainingSequence demonstration(int[] prompt, String completion, Seed seed) {
        validate(prompt);
        Example example = new Example(pipeline.space().fitted(ImageSources.read(completion)), false, seed);
        boolean isDropped = isGuided() && seed.at("dropout").uniform() < PROMPT_DROPOUT;
        return new TrainingSequence(
                isDropped ? pipeline.text().tokens(negativePrompt) : prompt,
                new int[1],
                new float[] {Float.NaN},
                new float[] {1},
                new boolean[] {true},
                ValueTargets.NONE,
                example.attachments());
    }

    @Override
    public int tokensPerStep() {
        Extent latent = pipeline.denoiser().latent();
        return Math.max(1, latent.height() * latent.width() / POSITIONS_PER_TOKEN) * (isGuided() ? 2 : 1);
    }

    @Override
    public long bytesPerStep() {
        return pipeline.denoiser().activationBytes() * (isGuided() ? 2 : 1);
    }

    @Override
    public ParameterLayout layout() {
        return pipeline.denoiser().module().layout();
    }

    @Override
    public Policy open(ComputeSettings settings, WeightSource source) {
        return new DiffusionPolicy(
                this, settings, TorchModule.open(pipeline.denoiser().module(), settings, source));
    }

    @Override
    public Policy openFrozen(ComputeSettings settings, FrozenSource source, boolean forLora) {
        WeightSource weights = source.values(0, layout().size(), settings.precision());
        return forLora
                ? new DiffusionPolicy(
                        this, settings, TorchModule.openBase(pipeline.denoiser().module(), settings, weights))
                : open(settings, weights);
    }
}
