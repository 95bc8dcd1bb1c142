package org.waggle.executor.model.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.ExportEdits;
import org.waggle.executor.model.export.ModelExport.Contents;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.peft.PeftClass;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Preamble;
import org.waggle.executor.prompt.ServedPrompts;
import org.waggle.executor.prompt.ServedPrompts.Use;
import org.waggle.executor.prompt.ThinkingSwitch;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The files from which other programs learn how a model was prompted: its chat templates, its generation settings and
 * its card. Every export gets them from here.
 *
 * @param columns those of training, by role
 * @param limits where completions ended in training
 * @param isCheckpoint whether the model's penalty and suppressed tokens are its base's, which training did not apply
 */
public record ServingFiles(
        ModelSpec model,
        Map<String, String> columns,
        Optional<CompletionLimits> limits,
        boolean isCheckpoint,
        Contents contents) {
    /** llama.cpp's server always defines this variable, so a template's default has no effect there. */
    private static final String THINKING = "enable_thinking";

    /** Returns the files, by name, that replace or add to the model's own. A media model has none. */
    public Map<String, String> files() {
        if (!isText()) {
            return Map.of();
        }
        Map<String, String> files = edited();
        files.put(ModelCard.FILE, new ModelCard(this).text());
        if (needsMultimodalClass()) {
            files.put(AdapterConfig.FILE, new PeftClass(model).multimodalConfig());
        }
        return files;
    }

    /** Returns whether the export is an adapter that fits only the multimodal class of its base. */
    public boolean needsMultimodalClass() {
        return isText() && contents == Contents.ADAPTER_ONLY && new PeftClass(model).isMultimodal();
    }

    /** Returns the name of the PEFT class that loads the adapter with its base. */
    public String peftClass() {
        String forText = model.isClassifier() ? "AutoPeftModelForSequenceClassification" : "AutoPeftModelForCausalLM";
        return needsMultimodalClass() ? "AutoPeftModel" : forText;
    }

    /** Names what a caller must still send or know. Renders a row with {@link #files} alone to find differences. */
    public List<Warning> hints() {
        return isText()
                ? remarks().stream().map(WarningKind.SETTING_NOT_EXPORTED::of).toList()
                : List.of();
    }

    private boolean isText() {
        return model.shape() instanceof TextShape;
    }

    private Map<String, String> edited() {
        // Unlike the edits, this is never undone, so an export's own file says how it decodes.
        Map<String, String> files =
                isCheckpoint ? GenerationSettings.withRulesOf(Map.of(), model.files()) : model.files();
        Map<String, String> changed = new ExportEdits(
                        preamble(), GenerationDefaults.of(model, limits, !columns.isEmpty()))
                .changedFiles(files);
        // An adapter without the file would get its base's. Episodes have no length to write into it.
        if (hasEpisodes() || !files.equals(model.files())) {
            changed.computeIfAbsent(Tokenizer.GENERATION_FILE, files::get);
        }
        return changed;
    }

    private Preamble preamble() {
        return takesMessages() ? prompts().preamble() : Preamble.NONE;
    }

    /** A base model that has only read documents stays one, and a classifier of texts is not served as a chat. */
    boolean takesMessages() {
        if (model.prompts() instanceof PromptRecipe.Chat) {
            return true;
        }
        return model.isClassifier()
                ? !model.isEncoder() && !prompts().isPlain()
                : ChatTemplate.of(model.files()).isPresent() || !RowTask.isPlainText(columns);
    }

    ServedPrompts prompts() {
        boolean hasTemplate = ChatTemplate.of(model.files()).isPresent();
        Use use = hasTemplate && columns.containsKey(RowTask.MESSAGES) ? Use.CONVERSATIONS : Use.TEXTS;
        return new ServedPrompts(
                TokenizerCache.prompts(model), model.prompts(), hasTemplate && hasEpisodes() ? Use.EPISODES : use);
    }

    private boolean hasEpisodes() {
        return limits.filter(CompletionLimits::ofEpisodes).isPresent();
    }

    List<String> stop() {
        return limits.map(CompletionLimits::stop).orElse(List.of());
    }

    PromptRecipe.Chat chat() {
        return model.prompts() instanceof PromptRecipe.Chat chat ? chat : new PromptRecipe.Chat("", Map.of());
    }

    /** Returns the template variables of training as JSON, with the switch of a template that turns reasoning off. */
    Map<String, String> variables() {
        Map<String, String> variables = new TreeMap<>(chat().variables());
        if (model.prompts() instanceof PromptRecipe.Chat) {
            ThinkingSwitch.of(TokenizerCache.prompts(model))
                    .ifPresent(off -> variables.putIfAbsent(off.name(), "false"));
        }
        return variables;
    }

    List<String> remarks() {
        List<String> remarks = new ArrayList<>(takesMessages() && !model.isClassifier() ? differences() : List.of());
        if (new UserMessage(columns).isBuilt()) {
            remarks.add("training built each prompt from columns, which a chat template cannot do (build the user's"
                    + " message as README.md shows)");
        }
        if (!stop().isEmpty()) {
            remarks.add("servers do not read stop strings from a model's files (send them as README.md shows)");
        }
        if (variables().containsKey(THINKING)) {
            remarks.add("llama.cpp sets %s itself (send it in chat_template_kwargs, as README.md shows)"
                    .formatted(THINKING));
        }
        if (contents != Contents.MERGED && !preamble().equals(Preamble.NONE)) {
            remarks.add("servers prompt an adapter with its base model's chat template, which lacks the prompt format"
                    + " of training (give them the adapter's template, or merge the adapter)");
        }
        return remarks;
    }

    private List<String> differences() {
        Map<String, String> files = new TreeMap<>(model.files());
        files.putAll(edited());
        ChatTemplate served = ChatTemplate.of(files).orElseThrow();
        ServedPrompts prompts = prompts();
        if (!prompts.agreesOnMessage(served)) {
            return List.of("the exported chat template gives a user's message other tokens than training did (%s)"
                    .formatted(
                            prompts.isPlain()
                                    ? "send the text as a prompt, without the template"
                                    : "send the settings of waggle_prompts.yaml with each request"));
        }
        boolean usesTools =
                hasEpisodes() || columns.containsKey(RowTask.TOOLS) || chat().toolFormat() != ToolFormat.TEMPLATE;
        return usesTools && !prompts.isPlain() && !prompts.agreesOnTools(served)
                ? List.of("Waggle rewrites tools, calls or results for this chat template, and servers do not (write"
                        + " them into the messages as the run's rollouts show them)")
                : List.of();
    }
}
