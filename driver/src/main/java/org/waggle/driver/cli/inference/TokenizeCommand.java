package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.evaluation.JsonLine;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code waggle tokenize}: prints the token ids of texts and conversations. */
@Command(
        name = "tokenize",
        description = {
            "Tokenizes texts and conversations as transformers does, without Spark.",
            "Reads JSON lines from standard input, with either text or messages and other",
            "chat template variables, such as tools and add_generation_prompt. Prints",
            "{\"text\": …, \"ids\": […]} for each line."
        },
        footer = {
            "",
            "The tokenizer adds its special tokens to a text unless",
            "add_special_tokens is false.",
            "",
            "Example:",
            "  echo '{\"messages\": [{\"role\": \"user\", \"content\": \"Hi\"}]}' |",
            "    waggle tokenize --model path/to/model"
        })
public final class TokenizeCommand implements Runnable {
    private static final String MESSAGES = "messages";

    @Mixin
    private RequiredModelOption named = new RequiredModelOption();

    @Override
    public void run() {
        RunFolders folders = Storages.folders();
        ModelFolder folder = folders.modelFolder(named.source(), ModelChoice.NEWEST);
        ModelSource.resolve(folder.storage(), named.source()).cacheHints().forEach(ModelOptions::printHint);
        Prompts prompts = TokenizerCache.prompts(folder.tokenizer(), new PromptRecipe.Plain());
        JsonLine.each(System.in, line -> System.out.println(tokenized(line, prompts)));
    }

    private static ObjectNode tokenized(JsonLine line, Prompts prompts) {
        boolean isChat = line.fields().has(MESSAGES);
        if (isChat == line.fields().has(JsonLine.TEXT)) {
            throw RunException.input(
                    isChat
                            ? "Invalid line %d: it has both text and messages (must have only one)"
                            : "Missing value: text or messages, line %d",
                    line.number());
        }
        return isChat
                ? line.worked(() -> chat(line.fields(), prompts))
                : shown(line.text(JsonLine.TEXT), line.tokens(prompts.tokenizer()));
    }

    private static ObjectNode chat(ObjectNode fields, Prompts prompts) {
        String text = prompts.template().text(fields);
        return shown(text, prompts.tokenizer().encode(text));
    }

    private static ObjectNode shown(String text, int[] ids) {
        ObjectNode shown = JsonNodeFactory.instance.objectNode().put(JsonLine.TEXT, text);
        Arrays.stream(ids).forEach(shown.putArray("ids")::add);
        return shown;
    }
}
