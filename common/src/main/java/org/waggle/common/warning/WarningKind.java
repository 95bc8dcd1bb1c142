package org.waggle.common.warning;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.waggle.common.storage.JarText;
import org.waggle.common.storage.UserEnvironment;

/** The causes of all warnings, also Python's. Recipes and stored runs hold their names, so none is ever renamed. */
public enum WarningKind {
    // Data
    UNREAD_COLUMNS(
            "Columns or nested fields that are not read hold further replies, metadata, or attributes that tell rows apart, such as a batch or a department. What the model seems to need is an `ambiguous-column`. Give one a role in `task.columns`, join several with a template such as `prompt: \"{body} {question}\"`, or select rows with SQL. Setting `task.columns` confirms that the others are not needed. In a `waggle.trl` script, move the value into the prompt with `dataset.map`, or remove the column."),
    UNREAD_IMAGES(
            "The data have a column of images, video or audio that has no role, so the model answers without seeing them. For a model that reads images, add `prompt_images: COLUMN` to `task.columns`; for another, set `task.columns` to confirm that they are not needed. Web addresses are not downloaded, so store the files or their paths."),
    AMBIGUOUS_COLUMN(
            "A column without a role has free text or another value that the replies seem to depend on, another right answer, a mark of wrong answers, their tolerance, reasoning that SFT would not learn, a verdict or rating of the replies that SFT would ignore (also in an assistant's message), weights or counts of rows that would count equally, the classes or replies of the texts that SFT would learn to write, or the marks of test rows that would be trained on. Name the columns to read in `task.columns`. Rename a column of marks to `split`, or state `task.held-out`."),
    UNREAD_MESSAGE_KEYS(
            "A key of a message, a content part or a template variable changes neither the tokens nor the loss mask. Move text into `content` and calls into `tool_calls`, mask a turn with `weight: 0`, or use a chat template that reads the key."),
    UNKNOWN_ROLES(
            "A message has a role that is not standard, and that the chat template does not name. The model sees the role as it is, and the message does not count as the assistant's. Rename it to `system`, `user`, `assistant` or `tool`."),
    UNREAD_CONFIGURATIONS(
            "A dataset has several configurations and no default, so only the first is read. Give a pattern such as `math/*/train*` to read all, or one configuration's folder."),
    UNREAD_FILES(
            "A dataset's folder has files that may hold rows, but are in no split, in another format or in an archive. Convert or unpack them, and give a pattern of the files to read as the data's path. A pattern also confirms that the others are not needed."),
    PROMPTS_ALSO_HELD_OUT(
            "Most training rows are dropped because the held-out set has their prompt. If the rows differ in what the reward reads, keep them with `task.preprocessing: trl`."),
    MANY_ROWS_DROPPED(
            "Most rows, or at least five and more than one for 20 training rows, exceed the model's context, or most rows cannot be used by a reward, or most pairs are tied or empty. Of plain documents, the share of their text counts too. The data's summary gives the reasons. Use a model with a longer context, cut the rows with `task.truncate`, or correct them."),
    MANY_UNUSABLE_ROWS(
            "More than one row for 20 training rows is dropped: fewer than five, or by your `task.max-tokens`, `task.truncate` or `task.invalid`. The data's summary gives the reasons. Correct the rows, or raise the limit."),
    MANY_EMPTY_COMPLETIONS(
            "Rows with an empty completion are dropped, and there is more than one for 20 training rows. Check which column `task.columns` takes as the completion."),
    UNAPPLIED_ATTENTION_MASK(
            "Tokenized rows have an `attention_mask` with zeros, which has no role, so the padding is part of the examples. Add `attention_mask: attention_mask` to `task.columns`."),
    STRUCTURE_AS_TEXT(
            "A list or an object reaches the model as text, usually with its brackets and quotes, or `task.columns` gives a verifier an object to compare as text. Name one item in `task.columns`, as in `answer.0`, give a conversation the role `messages`, or build the text with a template or SQL."),
    REPEATED_PROMPTS(
            "Nearly all rows have the same prompt, although their answers, their tests or an unread text differ. The prompt's column probably holds an instruction, and another one the problem. Name that one in `task.columns`, or join both with a template."),
    UNBALANCED_LABELS(
            "All rows for KTO have one label, so the model would only learn to raise, or only to lower, their probability. Check the column of the labels, or add rows of the other kind."),
    CONTROL_TOKENS(
            "With `task.preprocessing: trl`, a message contains a special token such as `<|im_end|>`, which the model reads as the structure of the conversation. Remove it, or pass an already rendered chat as a text prompt."),
    OTHER_CHAT_TEMPLATE(
            "More than one prompt in 20 looks rendered by another model's chat template, and is rendered again. Pass messages, or set the model's `prompts: plain`."),
    RENDERED_PROMPT_LACKS_PART(
            "An already rendered prompt is used as it is, so it lacks the recipe's system message or a column that would extend it. Render it with that part, or pass messages."),
    TEMPLATE_OMITS_PART(
            "The model's chat template leaves out a system message, tool definitions, reasoning, the text beside a tool call, content that is a list or an object, or text or calls under another key of a message. The message says where to move it. It also reports reasoning that the generation prompt turns off, if you have set no thinking switch. In inference, such a row gets a reason instead of a result."),
    TRAINED_TURN_DIFFERS(
            "Completions have reasoning although your settings turn it off in the generation prompt. Or, with `task.preprocessing: trl`, the chat template cuts their reasoning, or renders them after another prompt than sampling starts from. The message names the setting that makes training and sampling agree."),
    FINAL_ASSISTANT_TURN(
            "An RL prompt ends in an assistant message, which is left out. To continue it instead, set the template variable `continue_final_message`."),
    NULL_TOOL_ARGUMENTS(
            "Tool calls are trained with null arguments, which Arrow may have filled in from other rows. Outside `waggle.trl`, they are kept only if the tool's schema allows or requires them, or if the row shows that nothing was filled in. Remove those that are not meant."),
    STRUCT_TOOL_ARGUMENTS(
            "A table stores the arguments of all tool calls as one struct, which fixes their order. Their types follow the row's tools, or without those the struct. Store the arguments as JSON text."),
    INVALID_ROWS_TRAINED(
            "With `task.preprocessing: trl`, rows are trained on that are otherwise invalid, for example because the chat template omits their tool calls. Fix the rows or the template."),
    MISSING_STOP_TOKEN(
            "No token that stops generation ends the model's turn, so completions run to their length limit. Set `--eos-token` to the token with which the chat template ends turns, or end each row with the EOS token."),
    EMPTY_IMAGE_PROMPTS(
            "The model is conditioned on text, and more than one image in 20 has an empty prompt. Add captions, or name their column in `task.columns`, where `prompt: ''` means that there are none."),
    MISSING_CAPTIONS(
            "Some images have no caption, and get their folder's name as the prompt. Put each caption in a text file beside its image, or in a `metadata.jsonl`."),
    QUERY_WITHOUT_CHAT(
            "A query over rollouts selects `prompt` without `chat`, so only the last user message of each conversation is trained on, without any images. Select `chat` too. Of an episode, a query gives only the last turn: train on whole episodes with `raft`."),

    // Tables and series
    TABLE_READ_AS_FILES(
            "The folder of a Delta or Iceberg table was read without its connector. Its files may hold rows of failed or rolled-back writes, and columns that were dropped or renamed. Start Spark with the options in the message."),
    TABLE_VERSION_GUESSED(
            "The folder belongs to an Iceberg table whose current version is recorded in a catalog, so its newest metadata file was read. After a failed commit, that may be the wrong one. Configure the catalog, and read the table by its name."),

    // Models and inference
    UNREAD_WEIGHTS(
            "The model's folder has weights files that are not loaded, so what they hold is missing from the model. If they are the ones you meant, name their folder as the model; otherwise move them away. See [weight files](../guides/models.md#weight-files)."),
    UNUSED_TENSORS(
            "A weights file has tensors that the model does not use, such as another head or a vision encoder's adapter. They are neither loaded nor exported. If you need them, check that `config.json` belongs to these weights."),
    IGNORED_GENERATION_SETTINGS(
            "The model's `generation_config.json` has settings that Waggle does not apply here, so its completions can differ from those of transformers. `stop_strings` are the default of `stop`, except in `waggle.trl` and in episodes of training. Only inference applies `repetition_penalty` and suppressed tokens; the others have no equivalent. See [generation settings](../guides/models.md#generation-settings)."),
    INCOMPLETE_CACHED_MODEL(
            "The Hugging Face cache may lack small files of the model, such as its chat template or stop tokens, and the Hub cannot be reached. Run the command in the message with network access."),
    CUSTOM_MODEL_CODE(
            "The model's `auto_map` names Python code, which Waggle never runs; it uses the standard architecture and tokenizer instead. If the code changes either, the outputs are wrong: compare `waggle logprobs` with transformers, and [add the architecture](../guides/models.md#adding-an-architecture) if they differ."),
    UNREAD_CHAT_TEMPLATE(
            "The model's `chat_template.json`, which only `AutoProcessor` reads, differs from the tokenizer's template. To use it, save its text as `chat_template.jinja`; otherwise remove the file."),
    SPECIAL_TOKENS_NOT_SPLIT(
            "The tokenizer sets `split_special_tokens`, so transformers tokenizes special tokens as ordinary text, and Waggle does not. Remove the key from `tokenizer_config.json` to get the same tokens in both."),
    ADAPTER_MODULE_SCALE(
            "A module of an adapter has its own LoRA scale, which is multiplied into its B matrix. The outputs equal PEFT's, but further training takes steps of another size there."),
    UNKNOWN_LORA_TARGETS(
            "Some LoRA targets match no linear layer, or some `modules-to-save` no module, and are skipped. Check their spelling against the [model's modules](../guides/models.md#lora-targets)."),
    UNPAIRED_EXPERT_TARGETS(
            "LoRA adapts only one of the experts' `gate_proj` and `up_proj`, which PEFT fuses, so PEFT cannot load the adapter. Target both or neither, or allow this and merge the adapter with `waggle export`."),
    SETTING_NOT_EXPORTED(
            "An export cannot put a setting of training where other programs look for it, so they prompt the model differently unless you send it. The export's `README.md` shows the request; see [serving](../guides/serving.md)."),
    ADAPTER_BASE_OVERWRITTEN(
            "A merged model replaced the adapter's base model. Load that folder from now on: the adapter's folder would apply the adapter twice."),
    SCORING_CONTEXT_TOO_SHORT(
            "The longest row and its completion may not fit the context of a reward model, an LLM judge or a teacher. Lower `max-tokens` of the task or the sampler, or use a model with a longer context."),
    SHARED_REWARD_HEADS(
            "A query selects pairs by the disagreement among one reward model's heads, which is a poor measure of uncertainty. Score with an `ensemble` of separately trained models."),
    DISTILLED_DIFFUSION_MODEL(
            "The model is distilled for few steps and little guidance, and a denoising loss undoes that. The samplers' defaults do not suit it either. Train the undistilled model instead; or avoid `sft`, `raft` and `rpo`, sample with 2 to 8 steps and a guidance scale of 1 to 2, and allow this warning."),
    REWARDS_NOT_SHOWN(
            "`waggle play` could not read the recipe's rewards, so it plays without them. Correct the error in the message to see them."),
    REPEATED_SEEDS(
            "Rows with the same prompt and seed get the same samples. Set `n` for several samples of a row, or `seed_column` to a column that tells the rows apart."),
    REFERENCE_PROMPTS_DIFFER(
            "A teacher or reference model scores the policy's tokens, so it gets the policy's prompts, but it was trained with another system message or prompt format. Give the policy the same `prompts`, or allow this if the difference is intended."),
    PROMPT_COLUMNS_ADDED(
            "Batch inference adds columns such as a context to the prompts, as training on this table would. Drop or rename a column to leave it out."),
    PROMPT_COLUMNS_OMITTED(
            "The prompts of batch inference lack a column: a text that the model was trained without, images that it cannot read, or images that it was trained with and the table lacks. Join a text to the prompt's column to include it. Images need a vision-language model and their column."),

    // Rewards and training
    CONSTANT_REWARD(
            "A reward channel gave every completion the same score for several steps, so it teaches nothing. Read the completions that the run printed after its first step, and try them with `waggle reward`. If the reward reads them correctly, the task is too hard or too easy for the model."),
    ALL_TRUNCATED(
            "No completion or episode of a step ended by itself. Raise `max-tokens` or the episode's limits, or teach the model to stop with SFT."),
    EQUAL_REWARDS(
            "The completions of each prompt all got the same reward, so none has an advantage. Use easier or harder prompts, or larger groups."),
    DROPPED_COMPLETIONS(
            "Completions were left out of training because a reward failed on them or none applied. The rollouts table has the reasons in `extra['reward_failure']`."),
    DROPPED_EVALUATION_COMPLETIONS(
            "An evaluator left out completions on which a reward failed, so its score may be biased. Set `failed-rewards: stop` to see the error."),
    SKIPPED_VALIDATION_ROWS(
            "The validation loss leaves out held-out rows that the phase could not train on, because they are incomplete or too long."),
    GRADIENT_EXPLOSION(
            "The gradient norm is not finite, or far above its recent median. Lower the learning rate or `clip-norm`, and check the rewards for extreme values."),
    ENTROPY_COLLAPSE(
            "The completions lost their diversity before the task was solved. Lower the learning rate, add a KL penalty or raise the temperature."),
    OVERFITTING(
            "The validation loss rises while the training loss falls. Train for fewer steps, or add data. It is not reported for a phase whose best checkpoint becomes the result or starts the next phase, as by default."),
    INACTIVE_COMPONENT(
            "A metric shows that a component of the method has no effect. The message names the metric and the setting to change."),
    FAILING_TOOL(
            "Nearly all recent calls of a tool failed or were malformed, so the policy trains on error messages. Read the calls in the view `turns`, or try the tool with `waggle play`. A tool that has never worked, or has lost its credentials or server, [stops a run or an evaluation](../guides/agents/README.md#failures-and-retries), unless this warning is allowed."),
    CONSTANT_TOOL(
            "A tool gave the same result to nearly all calls, whatever their arguments. Unless it only confirms an action, it probably returns an error as a normal result."),
    REWARD_KEEPS_STATE(
            "A reward function on the executors changes a variable, such as a list or a counter. Each executor has its own copy, which the script never sees and a resumed run starts anew. Run it [in the script](../guides/rewards.md#in-the-script), or record values with `log_extra`."),
    TRACKER_FAILURE(
            "An experiment tracker did not receive some of the run's events. Training is not affected, and the message says how to send them later."),

    // Recipes, hardware and storage
    NO_UPDATE(
            "A training phase did not change the model: it selected no completion, or its gradient or learning rate was always 0. Look at the rewards in the report, and at the warm-up of a short run. If no phase made an update in five or more steps, the run fails at its end. It stops at once if the first ten steps of a phase made none and had only truncated completions. Neither happens if it allows this warning or belongs to a series."),
    GUIDED_SAMPLING(
            "The sampler selects or steers completions, so the policy gradient is biased. Use the plain sampler, or a method that imitates the completions, such as RAFT."),
    REWARD_SKIPPED(
            "A reward needs a ground truth or tests that no row has. Name their column in `task.columns`, as `answer` or `tests`, or remove the reward."),
    REWARD_NOT_LOADED(
            "A Python reward could not be loaded ahead of time. The run fails when it needs the reward, unless the executors have what is missing by then."),
    REPLACED_COMPONENT(
            "A plugin defines a component under the name of another one, and replaces it. Rename yours if that is not intended."),
    PYTORCH_PATH_OVERRIDES_INSTALL(
            "`PYTORCH_LIBRARY_PATH` names another PyTorch than the one that was just installed, and takes precedence. Unset it to use the new one."),
    ENVIRONMENT_IGNORES_SEED(
            "The environment opened one problem in two ways with the same seed, so a group's episodes are not comparable. Take all its randomness from the seed."),
    NO_TOOL_FORMAT(
            "The chat template has no tool format that Waggle can parse, so tools are described in the system prompt. Prefer a model that was trained to call tools, or start with SFT on such calls."),
    OPENING_TOO_LONG(
            "An episode's first prompt exceeds the limit, so the episode will fail. Raise `episodes.max-prompt-tokens`, or shorten the prompt and the tools' descriptions."),
    TRIAL_EPISODES_FAILED("Some of the episodes that `waggle check` played failed. `waggle play` shows one in full."),
    MEMORY_SHORTAGE(
            "The run's upper estimate exceeds the heap, the off-heap memory or the GPU's memory. The message lists the changes that would make it fit."),
    DISK_SHORTAGE(
            "The gradients that an executor shuffles may not fit in Spark's local folders. A full disk fails the run, and Kubernetes evicts a pod that exceeds its limit. See [capacity planning](../deploy/capacity-planning.md#local-disk)."),
    IDLE_EXECUTORS(
            "The run has fewer lanes than the cluster has executors or GPUs, so some of them compute nothing. Leave `engine.lanes` and `engine.rollout-lanes` out of the recipe, and they [follow the cluster](../deploy/cluster.md#cluster-size)."),
    GPU_UNUSED(
            "A GPU is present, but the run computes on CPUs. The message gives the reason; see [GPUs](../deploy/gpu.md)."),
    NONDETERMINISTIC_GPU(
            "This model's gradients on a GPU are not bitwise reproducible, so a retried or resumed step can give slightly different weights."),
    TOO_FEW_TASK_SLOTS(
            "Sampling and training are meant to overlap, but Spark cannot run all their lanes at once. Add cores, or use fewer lanes."),
    VLLM_UNAVAILABLE(
            "`waggle check` could not use a vLLM server. Start it before you train; see [vLLM](../deploy/vllm.md)."),
    WEAK_LEASE(
            "The run folder's file system cannot create a file exclusively, so two drivers could both write to the run. Start only one at a time."),
    DAMAGED_CHECKPOINT(
            "A checkpoint is incomplete or fails its checksums, so the run resumes from an earlier one. The result is the same, but check the storage if it happens again."),
    LOST_STATE(
            "Executors were lost with all replicas of some training state, so the run repeats the steps since its latest checkpoint. The result is the same. To lose less time, set `engine.state-replicas: 2` or save checkpoints more often."),

    // Resuming
    CHANGED_DATA_IGNORED(
            "A dataset now has other rows than when the run started. A resumed run always continues with its snapshot, so this stops a `waggle.trl` script that passes other rows, and `--resume auto` of a finished run. To train on the new rows, start another run, from this run's model if you like. To keep the stored rows, allow this warning."),
    CHANGED_CODE_IGNORED(
            "A reward, a tool or an environment was edited or replaced after the run stored its code. This stops a resume too, except for `--resume auto` of an unfinished run and the restarts of a server, which keep the stored code. To use the new code, pass it to `waggle.resume`, or its file to `waggle train --resume RUN --reward`. To keep the stored code, allow this warning."),
    CHANGED_CODE_USED(
            "A function of a `waggle.trl` trainer, or a reward that runs in the script, was edited after the run started. The run continues with the new code, and records from which step. To train on one reward throughout, restore it or start another run."),
    RESUMED_WITHOUT_COMPARISON(
            "A resumed run uses its stored data and code, but could not check whether yours are still the same: it has no record of them, the rows are passed in another form, an earlier release stored them by other rules, or they cannot be read now. If you have changed them, start another run."),

    // Python and Spark ML programs
    SETTING_WITHOUT_EFFECT(
            "A keyword, a config field, an environment variable or a model's own dropout or router loss does nothing in Waggle. [The table of fields](trl-fields.md#without-effect) says why. Remove it, or set it to 0."),
    ROUTER_LOSS_NOT_APPLIED(
            "A mixture of experts is trained in full, and its config has a load-balancing loss, which TRL would add and Waggle does not. Set `router_aux_loss_coef=0` to accept that."),
    VISION_TOWER_FROZEN(
            "TRL would train the vision tower or its connector, which Waggle keeps frozen. To get the same model from both, freeze them in the model object, or name only the decoder's modules in `target_modules`. To train the decoder alone without other changes, set `allow_warnings=[\"vision-tower-frozen\"]`."),
    IMAGE_TOKENS_NOT_TRAINED(
            "TRL's SFT would also train the model to predict the tokens that stand for an image. Waggle leaves them out of the loss, as most collators for images do. Train on the answers alone, with the columns `prompt` and `completion` or `assistant_only_loss`."),
    UNSLOTH_DEFAULTS_DIFFER(
            "The script imports Unsloth, which replaces defaults of TRL's configs, and `waggle.trl` keeps TRL's. Set the fields that the warning names, to either value. See [porting from Unsloth](../guides/trl.md#porting-from-unsloth)."),
    DEVICES_INFERRED(
            "One device's batch does not divide into groups, so the script was written for several GPUs, and Waggle assumes the fewest that fit. Set `num_devices` to the number that it was written for."),
    OPTIMIZER_RESET(
            "A second `train()` starts from the trained weights with a new optimizer, whereas TRL keeps its moments. To keep them, lengthen the run and pass `resume_from_checkpoint=True`. To start with new ones, create another trainer."),
    RANDOM_TRANSFORM(
            "The training set's transform gives other rows each time, but a run reads them once, so every epoch sees the same ones. Repeat the dataset before the transform, and train for one epoch."),
    FORMATTING_FUNC_UNUSED(
            "As in TRL, another column takes precedence over the text that `formatting_func` returns. Rename or remove that column."),
    LEFT_PADDING_ATTENDED(
            "A collator's `attention_mask` hides tokens that Waggle cannot remove, so the model attends to them: left padding with labels, or tokens inside a row. Set the labels of padding to -100, and hide only padding."),
    PADDING_TRAINED(
            "Tokenized rows have padding whose labels are not -100, so the model learns to write it, as in TRL. Tokenize without padding, or mask those labels."),
    RESPONSE_TEMPLATE_NOT_FOUND(
            "`DataCollatorForCompletionOnlyLM` did not find a template in some rows, so they are not trained on. Raise `max_length` if truncation removed it, or pass the token ids that it has within a row."),
    TEMPLATE_TOKENS_NOT_ADDED(
            "The template of `chat_template_path` uses added tokens that the model lacks, so they are split into ordinary tokens. To add them, pass the model and tokenizer that `trl.clone_chat_template` returns."),
    GLOBALS_NOT_SENT(
            "A function evaluates code with `eval` or `exec`, and some global variables were not sent to the executors with it. If that code needs one, name it in the function."),
    CALLBACK_EVENT_NOT_DELIVERED(
            "A callback has a method for an event that happens only on the executors, and is never called. Use `on_step_end` or `on_evaluate`."),
    CALLBACK_STATE_UNUSED(
            "The checkpoint has the state of a callback that the resuming trainer lacks. Pass that callback again if it is still needed."),
    TRACKER_SKIPPED(
            "`report_to` names a tracker that Waggle does not support. Use `wandb`, `tensorboard` or `mlflow`, or forward the entries from a callback's `on_log`."),
    SAVING_WILL_FAIL(
            "Training can start, but `save_model()` would then fail: transformers refuses to save the tokenizer or the generation config, or `output_dir` holds the adapter's base model. Correct that before a long run."),
    TRAINING_UNFINISHED(
            "Training failed or was interrupted, and the trainer now holds the latest checkpoint. Save it, or continue with `resume_from_checkpoint=True`."),
    CHECKPOINT_NOT_REPLACED(
            "A `checkpoint-N` folder holds the model that this training started from, so the new checkpoint of that step is `checkpoint-0N`."),
    CHECKPOINT_UPLOAD_FAILED(
            "A checkpoint could not be pushed to the Hub. It is still in `output_dir`; check the token and the connection, and call `push_to_hub` later."),
    ADAPTER_NEEDS_CHANGED_BASE(
            "The adapter was trained on a model that the script changed in memory, and works only with the copy of it in `inputs/`, which uploads and commits leave out. Keep that folder, or save the merged model."),
    EARLIER_WEIGHTS_MOVED(
            "The folder held weights of another model, which transformers would have loaded with or instead of the new ones. They were moved to a subfolder, which you can delete."),
    SAVED_CODE_NOT_LOADED(
            "A saved `PolicyModel` or `RewardEvaluator` named an environment or a reward, which loading leaves out because it can run code. Set it again if you trust it. Without its environment or `none`, a model refuses to generate."),
    MODEL_BACKUP_FAILED(
            "A loaded model could not be backed up in `java.io.tmpdir`. Spark deletes a pipeline before it saves over it, so loading one stops. Free some space there, or allow the warning if you never save over that path.");

    /** Inference has no recipe, so this environment variable lists the names that it allows. */
    private static final String ALLOWED = "WAGGLE_ALLOW_WARNINGS";

    private final String explanation;

    WarningKind(String explanation) {
        this.explanation = explanation;
    }

    /** Finds a kind by its stable name. */
    public static Optional<WarningKind> named(String name) {
        return Arrays.stream(values()).filter(kind -> kind.id().equals(name)).findAny();
    }

    /** Returns whether a name is that of a kind, or was in any release. Recipes may allow either. */
    public static boolean isKnown(String name) {
        return named(name).isPresent()
                || JarText.of(WarningKind.class, "retired-warnings.txt").lines().anyMatch(name::equals);
    }

    /** Returns the stable names of all kinds. */
    public static Set<String> names() {
        return Arrays.stream(values()).map(WarningKind::id).collect(Collectors.toSet());
    }

    /** Returns what the warning means and what to do, as Markdown for the troubleshooting page. */
    public String explanation() {
        return explanation;
    }

    /** Returns whether the warning is printed after {@code warning:} instead of {@code hint:}. */
    public boolean isFault() {
        return KindSets.FAULTS.contains(this);
    }

    /** Returns whether it stops a new run before step 1, unless the recipe allows it. */
    public boolean isRefusal() {
        return KindSets.REFUSALS.contains(this);
    }

    /** Returns whether it also stops inference, an evaluation and an export. */
    public boolean stopsInference() {
        return KindSets.REFUSALS_OF_INFERENCE.contains(this);
    }

    /** Returns whether the user accepts it outside a run. */
    public boolean isAllowedInInference() {
        String names = UserEnvironment.current().variables().getOrDefault(ALLOWED, "");
        return Arrays.asList(names.split("[,\\s]+", -1)).contains(id());
    }

    /** Returns the clause that says how to accept it outside a run. */
    public String howToAllow() {
        return "to accept that, set the environment variable %s=%s".formatted(ALLOWED, id());
    }

    /** Returns whether it tells how training goes, and not how the run is set up. */
    public boolean isOfTraining() {
        return KindSets.OF_TRAINING.contains(this);
    }

    /** Returns the stable name, such as {@code unread-columns}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Creates a warning of this kind. */
    public Warning of(String message) {
        return new Warning(id(), message);
    }

    /** Creates a warning of this kind from a check that returns the empty string if it finds nothing. */
    public Optional<Warning> ifAny(String message) {
        return message.isEmpty() ? Optional.empty() : Optional.of(of(message));
    }
}
