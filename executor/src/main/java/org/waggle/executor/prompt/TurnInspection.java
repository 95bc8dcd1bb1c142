package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.message.Term;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Finds completions that are trained otherwise than the model will be sampled.
 *
 * @param model the model's name in the recipe, for messages
 */
public record TurnInspection(Prompts prompts, Preprocessing preprocessing, String model) {
    /** The most characters that a message shows of a prompt's last marker and what follows it. */
    private static final int SHOWN = 40;

    private static final String STANDARD = Term.SET.of("task.preprocessing=standard");

    /** Describes how the completion of a valid problem disagrees with its generation prompt, with a remedy. */
    public Optional<String> disagreement(Problem problem, String text) {
        ArrayNode completion = ChatJson.completion(problem, text);
        if (!prompts.generates()
                || !prompts.usesTemplate(problem)
                || Prefill.isIn(problem.chat())
                || !LastReply.isIn(completion)) {
            return Optional.empty();
        }
        LastReply reply = LastReply.of(completion);
        Optional<String> unwanted = Optional.of(problem)
                .filter(any -> Stream.of(ReasoningTags.values()).anyMatch(reply::reasons))
                .flatMap(any -> unwantedReasoning(LastTurn.question(prompts.chat(problem, completion)), reply));
        return preprocessing instanceof Preprocessing.Trl rules
                        && problem.extra().containsKey(ReservedExtra.TOKENS)
                ? unwanted.or(() -> asInTrl(prompts.chat(problem, completion), rules))
                : unwanted;
    }

    /**
     * Describes, with a remedy, the reasoning of a trained turn that the template drops because a user's message
     * follows. TRL trains without it too.
     */
    public Optional<String> lostReasoning(Problem problem, String text) {
        if (!prompts.generates() || !prompts.usesTemplate(problem) || preprocessing instanceof Preprocessing.Trl) {
            return Optional.empty();
        }
        ArrayNode completion = ChatJson.completion(problem, text);
        ObjectNode chat = prompts.chat(problem, completion);
        JsonNode messages = chat.path(Chats.MESSAGES);
        return IntStream.range(0, messages.size() - 1)
                .filter(Turns.trained(problem, messages, completion))
                .filter(i -> messages.get(i).path(Chats.ROLE).asText().equals("assistant")
                        && messages.get(i + 1).path(Chats.ROLE).asText().equals("user"))
                .mapToObj(messages::get)
                .map(message -> new LastReply((ObjectNode) message).startOfReasoning())
                .filter(start -> !start.isEmpty())
                .findFirst()
                .filter(start -> !prompts.render(chat).contains(start))
                .map(
                        any ->
                                "the reasoning of a trained turn before the last question (end a row at each turn, and give its earlier turns the weight 0)");
    }

    /** Whether the user has asked for a problem's prompt as it is: by TRL's preprocessing, or by a thinking switch. */
    public boolean isPromptChosen(Problem problem) {
        return preprocessing instanceof Preprocessing.Trl
                || ThinkingSwitch.NAMES.stream().anyMatch(prompts.chat(problem)::has);
    }

    private Optional<String> unwantedReasoning(ObjectNode question, LastReply reply) {
        String prompt = prompts.render(question);
        return ReasoningCue.of(prompt)
                .filter(cue -> cue.isClosed() && reply.reasons(cue.tags()))
                .map(cue -> "completions have reasoning, but the generation prompt turns it off by ending in %s (%s)"
                        .formatted(
                                new TextNode(cue.text()),
                                ThinkingSwitch.of(prompts, question)
                                        .map(it -> "%s, or remove the reasoning".formatted(setting(it)))
                                        .orElse("remove the reasoning")));
    }

    private String setting(ThinkingSwitch thinking) {
        return "set models.%s.prompts.variables.%s to the string \"true\"".formatted(model, thinking.name());
    }

    private Optional<String> asInTrl(ObjectNode chat, Preprocessing.Trl rules) {
        Function<ObjectNode, String> template = part -> rules.assistantOnlyLoss() && endsInReply(part)
                ? new AssistantBlocks(prompts).text(part)
                : prompts.render(part);
        return TemplateProbe.unlessRefused(
                        () -> asInTrl(new LastTurn(template, chat, ReasoningTags.of(prompts.template()))))
                .flatMap(Function.identity());
    }

    private static boolean endsInReply(ObjectNode chat) {
        return !chat.path("add_generation_prompt").asBoolean() && LastReply.isIn(chat.path(Chats.MESSAGES));
    }

    private static Optional<String> asInTrl(LastTurn turn) {
        if (turn.cutsReasoning()) {
            return Optional.of(
                    ("as in TRL, the reasoning of completions is lost, because the model's chat template cuts"
                                    + " it (use TRL's training template for this model, or %s)")
                            .formatted(STANDARD));
        }
        String header = turn.header();
        String end = header.substring(Math.max(header.lastIndexOf('<'), Math.max(0, header.length() - SHOWN)));
        return turn.missingCue()
                .map(cue -> "as in TRL, completions are trained after %s, but sampled after %s (use %s)"
                        .formatted(new TextNode(end), new TextNode(end + cue.text()), STANDARD));
    }
}
