package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Problem;

/** The template variable that turns reasoning on, in a model whose generation prompt turns it off. */
public final class ThinkingSwitch implements Serializable {
    private static final long serialVersionUID = 1;

    /** The names that templates give it. */
    public static final List<String> NAMES = List.of("enable_thinking", "thinking");

    private final String name;
    private final ReasoningTags tags;

    private ThinkingSwitch(String name, ReasoningTags tags) {
        this.name = name;
        this.tags = tags;
    }

    /** Returns the switch; empty if the model may reason already, or its template has none. */
    public static Optional<ThinkingSwitch> of(Prompts prompts) {
        return prompts.hasTemplate() ? of(prompts, prompts.withSettings(ChatJson.userChat("Hi"))) : Optional.empty();
    }

    /** Returns whether a template has such a variable, and setting it to false would change the prompt. */
    public static boolean isOn(Prompts prompts) {
        ObjectNode question = prompts.withSettings(ChatJson.userChat("Hi"));
        Optional<String> usual = prompt(prompts, question.deepCopy());
        return usual.isPresent()
                && NAMES.stream()
                        .flatMap(name -> prompt(prompts, question.deepCopy().put(name, false)).stream())
                        .anyMatch(off -> !off.equals(usual.get()));
    }

    /** As {@link #of(Prompts)}, for the template input of a prompt. */
    static Optional<ThinkingSwitch> of(Prompts prompts, ObjectNode question) {
        return closedCue(prompts, question)
                .flatMap(cue -> NAMES.stream()
                        .filter(name -> prompt(prompts, question.deepCopy().put(name, true))
                                .filter(text -> closedCue(text).isEmpty())
                                .isPresent())
                        .findFirst()
                        .map(name -> new ThinkingSwitch(name, cue.tags())));
    }

    private static Optional<ReasoningCue> closedCue(Prompts prompts, ObjectNode question) {
        return prompt(prompts, question).flatMap(ThinkingSwitch::closedCue);
    }

    private static Optional<ReasoningCue> closedCue(String prompt) {
        return ReasoningCue.of(prompt).filter(ReasoningCue::isClosed);
    }

    private static Optional<String> prompt(Prompts prompts, ObjectNode question) {
        return TemplateProbe.unlessRefused(() -> prompts.render(question));
    }

    /** The variable's name. Its value {@code true} lets the model reason. */
    public String name() {
        return name;
    }

    /** Whether a completion has reasoning, and its row leaves the switch to the recipe. */
    public boolean isNeededBy(Problem problem, String text) {
        JsonNode completion = ChatJson.completion(problem, text);
        return LastReply.isIn(completion)
                && LastReply.of(completion).reasons(tags)
                && (problem.chat().isEmpty() || !ChatJson.parsed(problem.chat()).has(name));
    }
}
