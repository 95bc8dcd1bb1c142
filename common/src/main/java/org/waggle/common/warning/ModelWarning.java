package org.waggle.common.warning;

/** Warnings about a model's files and settings, and about the commands that use a model without training it. */
public enum ModelWarning implements WarningKind {
    UNFINISHED_RUN(
            "A model is named by a run that has not finished, so an intermediate checkpoint is used, which that run may later prune. Wait for the run or resume it. To use a checkpoint on purpose, name its model's folder, such as `RUN/checkpoints/step-000050/policy`."),
    UNREAD_WEIGHTS(
            "The model's folder has weights files that are not loaded, so what they hold is missing from the model. If they are the ones you meant, name their folder as the model; otherwise move them away. See [weight files](../guides/models.md#weight-files)."),
    UNUSED_TENSORS(
            "A weights file has tensors that the model does not use, such as another head or a vision encoder's adapter. They are neither loaded nor exported. If you need them, check that `config.json` belongs to these weights."),
    IGNORED_GENERATION_SETTINGS(
            "The model's `generation_config.json` has settings that Waggle does not apply, so its completions can differ from those of transformers. Pass `stop_strings` as `stop`; the others have no equivalent. See [generation settings](../guides/models.md#generation-settings)."),
    INCOMPLETE_CACHED_MODEL(
            "The Hugging Face cache lacks, or may lack, small files of the model, such as its chat template or stop tokens, and the Hub cannot be reached. Run the command in the message with network access."),
    CUSTOM_MODEL_CODE(
            "The model's `auto_map` names Python code, which Waggle never runs; it uses the standard architecture and tokenizer instead. If the code changes either, the outputs are wrong: compare `waggle logprobs` with transformers, and [add the architecture](../guides/models.md#adding-an-architecture) if they differ."),
    UNREAD_CHAT_TEMPLATE(
            "The model's `chat_template.json`, which only `AutoProcessor` reads, differs from the tokenizer's template. To use it, save its text as `chat_template.jinja`; otherwise remove the file."),
    SPECIAL_TOKENS_NOT_SPLIT(
            "The tokenizer sets `split_special_tokens`, so transformers tokenizes special tokens as ordinary text, and Waggle does not. Remove the key from `tokenizer_config.json` to get the same tokens in both."),
    ADAPTER_TOKENIZER(
            "An adapter's tokenizer or chat template differs from its base model's. The adapter's is used, since it was trained with it. To use the base's, remove the tokenizer files from the adapter's folder."),
    ADAPTER_MODULE_SCALE(
            "A module of an adapter has its own LoRA scale, which is multiplied into its B matrix. The outputs equal PEFT's, but further training takes steps of another size there."),
    UNKNOWN_LORA_TARGETS(
            "Some LoRA targets match no linear layer, or some `modules-to-save` no module, and are skipped. Check their spelling against the [model's modules](../guides/models.md#lora-targets)."),
    UNPAIRED_EXPERT_TARGETS(
            "LoRA adapts only one of the experts' `gate_proj` and `up_proj`, which PEFT fuses, so PEFT cannot load the adapter. Target both or neither, or merge it with `waggle export`."),
    STACKED_EXPERT_TARGETS(
            "LoRA adapts routed experts that PEFT does not treat as modules, so PEFT loads the adapter without them. Merge it with `waggle export`, or [leave those experts out](../guides/models.md#lora-targets)."),
    MERGE_ROUNDING(
            "Merging an adapter in a 16-bit dtype rounded away much of what it learned. Save only the adapter, or save and load the model in float32."),
    ADAPTER_BASE_OVERWRITTEN(
            "A merged model replaced the adapter's base model. Load that folder from now on: the adapter's folder would apply the adapter twice."),
    REWARD_MODEL_SCORED_TOKEN(
            "The reward model scores the token that ends the completion, whereas transformers scores the last token. There, remove what the chat template appends after the end of the turn."),
    SCORING_CONTEXT_TOO_SHORT(
            "A prompt and its completion may not fit the context of a reward model or LLM judge, and the reward fails on those that do not. Lower `max-tokens`, or use a model with a longer context."),
    SHARED_REWARD_HEADS(
            "A query selects pairs by the disagreement among one reward model's heads, which is a poor measure of uncertainty. Score with an `ensemble` of separately trained models."),
    SAFETY_CHECKER_SKIPPED(
            "The diffusion model has a safety checker, which is neither run nor exported. Filter the images yourself if you need one."),
    DIFFUSION_CONFIG_OVERRIDDEN(
            "A value in a diffusion model's configuration is outdated or has no effect, and is treated as in diffusers. Correct the file to remove the warning."),
    SCHEDULER_REPLACED(
            "The diffusion model's scheduler is replaced by DDIM on the same noise schedule. Set DDIM in diffusers too, to get the same images there."),
    DDPM_NEEDS_MANY_STEPS(
            "The model's DDPM scheduler leaves noise in an image unless it takes hundreds of steps. Sample at temperature 0, which uses DDIM, or raise `max-tokens`."),
    DISTILLED_DIFFUSION_MODEL(
            "The model is distilled for few steps and little guidance, and a denoising loss undoes that. Sample with 2 to 8 steps, and avoid `sft`, `raft` and `rpo`."),
    WEIGHT_VARIANTS(
            "A diffusion model has only variants of some weights, such as `fp16`, so those are read. Download the files without a variant for full precision."),
    MULTI_VECTOR_EMBEDDING(
            "A textual inversion has several vectors, and prompts are not expanded to them. Write all its tokens in the prompt."),
    CHAT_MODEL_WITHOUT_CHAT(
            "A chat model got a prompt without its template, and wrote nothing. Pass the prompt with `--chat`."),
    ENVIRONMENT_NOT_USED(
            "The model was trained in an environment, but this command samples a single turn. Pass `--environment` to run that environment's code."),
    UNPLAYED_ACTIONS(
            "The episode ended before `waggle play` had taken all the given actions. Read the last observation to see why."),
    REWARDS_NOT_SHOWN(
            "`waggle play` could not read the recipe's rewards, so it plays without them. Correct the error in the message to see them."),
    REPEATED_SEEDS(
            "Rows with the same prompt and seed get the same samples. Set `n` for several samples of a row, or `seed_column` to a column that tells the rows apart."),
    PROMPT_COLUMNS_ADDED(
            "Batch inference adds columns such as a context to the prompts, as training on this table would. Drop or rename a column to leave it out."),
    PROMPT_COLUMNS_OMITTED(
            "Batch inference leaves a column out of the prompts, because the model was trained without it. Join it to the prompt's column to include it."),
    AMBIGUOUS_SCORED_COLUMN(
            "`score` reads the column `answer`, although training would read another. Name the column with `reply=`."),
    SKIPPED_INFERENCE_FILES(
            "The folder given for batch inference has data files that are not read, such as a test split. Pass a file's path to read it."),
    HELD_OUT_NOT_CURATED(
            "`waggle curate` writes only the training split. Keep using the original held-out split, or curate its file separately.");

    private final String explanation;

    ModelWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
