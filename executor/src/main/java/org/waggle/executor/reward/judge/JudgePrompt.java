package org.waggle.executor.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.executor.task.PromptTemplate;
import org.waggle.executor.tokenizer.Transcript;

/**
 * What a judge is told.
 *
 * @param question what it is to decide
 * @param template the whole text, with places for the parts; empty for the usual one
 * @param criteriaTemplate how it is asked for criteria, likewise
 * @param showsAnswer whether it sees the reference answer
 * @param reasoning what it writes before the verdict
 */
record JudgePrompt(
        String question, String template, String criteriaTemplate, boolean showsAnswer, Reasoning reasoning) {
    private static final String QUESTION = "question";
    private static final String COMPLETION = "completion";
    private static final String ANSWER = "answer";
    private static final String CRITERIA = "criteria";
    private static final String PROMPT = "prompt";
    private static final PromptTemplate FOR_CRITERIA = new PromptTemplate("""
        Problem:
        {prompt}

        Replies to it will be judged by this question: {question}
        What must a good reply have? List the few points that decide, one a line. Write no reply yourself.\
        """);

    /** Requires that a template has places for what it must say. */
    void check(boolean hasCriteria) {
        Check.that(!question.isBlank(), QUESTION, "''", "must state what the LLM judge should evaluate");
        if (!template.isEmpty()) {
            PromptTemplate.check(template, QUESTION, COMPLETION);
            if (hasCriteria) {
                PromptTemplate.check(template, CRITERIA);
            }
            Check.that(
                    showsAnswer || !template.contains("{" + ANSWER + "}"),
                    PROMPT,
                    template,
                    "must not contain {answer} when shows-answer is false");
            Check.that(
                    reasoning == Reasoning.BRIEF || template.contains("{verdict}"),
                    PROMPT,
                    template,
                    "must contain {verdict}, which holds the instruction that reasoning sets");
        }
        Check.that(
                criteriaTemplate.isEmpty() || (hasCriteria && criteriaTemplate.contains("{" + PROMPT + "}")),
                "criteria-prompt",
                criteriaTemplate,
                hasCriteria ? "must contain {prompt}" : "must be empty when criteria is false");
    }

    /** The question what a good reply has, which shows none. */
    String forCriteria(Problem problem) {
        return (criteriaTemplate.isEmpty() ? FOR_CRITERIA : new PromptTemplate(criteriaTemplate))
                .filled(Map.of(QUESTION, question, PROMPT, Transcript.of(problem)));
    }

    /**
     * The question about completions.
     *
     * @param criteria what a good reply has; empty if nobody said
     * @param line what the reply must end with
     */
    String of(Problem problem, List<String> completions, String criteria, VerdictLine line) {
        // A template has its own request for reasons, unless the recipe names a style.
        boolean isBare = !template.isEmpty() && reasoning == Reasoning.BRIEF;
        return of(problem, completions, criteria, isBare ? line.wanted() : reasoning.instruction(line));
    }

    /** The same with any instruction on the format of the response. */
    String of(Problem problem, List<String> completions, String criteria, String instruction) {
        String answer = showsAnswer ? problem.answer() : "";
        if (template.isEmpty()) {
            return usual(Transcript.of(problem), answer, criteria, completions) + "\n\n" + instruction;
        }
        return new PromptTemplate(template)
                .filled(Map.of(
                        QUESTION,
                        question,
                        PROMPT,
                        Transcript.of(problem),
                        ANSWER,
                        answer,
                        CRITERIA,
                        criteria,
                        COMPLETION,
                        completions.size() == 1 ? completions.get(0) : listed(completions),
                        "verdict",
                        instruction));
    }

    private String usual(String prompt, String answer, String criteria, List<String> completions) {
        List<String> parts = new ArrayList<>(List.of(question));
        add(parts, "Problem:", prompt);
        add(parts, "Right answer:", answer);
        add(parts, "What a good reply has:", criteria);
        parts.add(completions.size() == 1 ? "Reply:\n" + completions.get(0) : listed(completions));
        return String.join("\n\n", parts);
    }

    private static void add(List<String> parts, String heading, String text) {
        if (!text.isBlank()) {
            parts.add(heading + "\n" + text);
        }
    }

    private static String listed(List<String> completions) {
        List<String> listed = new ArrayList<>();
        for (String completion : completions) {
            listed.add("Reply %d:\n%s".formatted(listed.size() + 1, completion));
        }
        return String.join("\n\n", listed);
    }
}
