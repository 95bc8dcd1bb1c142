package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.Transcript;
import org.waggle.executor.prompt.task.PromptTemplate;

/**
 * Builds an LLM judge's prompts.
 *
 * @param question what the judge should evaluate
 * @param template prompt template with placeholders; empty for the built-in one
 * @param criteriaTemplate template that requests a rubric; empty for the built-in one
 * @param showsAnswer whether the judge sees the ground truth
 * @param reasoning style of the reasoning before the verdict
 */
public record JudgePrompt(
        String question, String template, String criteriaTemplate, boolean showsAnswer, JudgeReasoning reasoning) {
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

    /** Validates the question and the templates' placeholders. */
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
                    reasoning == JudgeReasoning.BRIEF || template.contains("{verdict}"),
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

    /** Returns the prompt that requests a rubric. It shows no completions. */
    public String forCriteria(Problem problem) {
        return (criteriaTemplate.isEmpty() ? FOR_CRITERIA : new PromptTemplate(criteriaTemplate))
                .filled(Map.of(QUESTION, question, PROMPT, Transcript.of(problem)));
    }

    /**
     * Returns the prompt for judging completions.
     *
     * @param criteria the rubric; empty for none
     * @param line the required last line of the response
     */
    public String of(Problem problem, List<String> completions, String criteria, VerdictLine line) {
        // A custom template requests reasoning itself, unless the recipe sets a style.
        boolean isBare = !template.isEmpty() && reasoning == JudgeReasoning.BRIEF;
        return of(problem, completions, criteria, isBare ? line.formatInstruction() : reasoning.instruction(line));
    }

    /** Returns the judging prompt with a custom instruction on the response format. */
    public String of(Problem problem, List<String> completions, String criteria, String instruction) {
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
