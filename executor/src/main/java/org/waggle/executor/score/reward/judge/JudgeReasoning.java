package org.waggle.executor.score.reward.judge;

import java.util.Locale;

/** What an LLM judge is instructed to write before its verdict. */
public enum JudgeReasoning {
    /** The judge explains its verdict in a few sentences. */
    BRIEF,
    /**
     * The judge writes weighted evaluation principles for the problem, then a critique based on them (DeepSeek-GRM,
     * arXiv:2504.02495).
     */
    PRINCIPLES,
    /** Scores by dimension in think tags; the verdict in answer tags (UnifiedReward-Think, arXiv:2505.03318). */
    THINK;

    /** Returns the instruction that ends the judge's prompt. */
    String instruction(VerdictLine line) {
        return switch (this) {
            case BRIEF -> "Say why in a few sentences. " + line.formatInstruction();
            case PRINCIPLES ->
                "After \"Principles:\", list the principles that matter for this problem, each with a weight. After"
                        + " \"Critique:\", assess each reply by them. " + line.formatInstruction();
            case THINK ->
                "Between <think> and </think>, choose the dimensions that matter, score each reply from 1 to 10 on"
                        + " each of them, and add up its scores. Then write, between <answer> and </answer>, only "
                        + line.content();
        };
    }

    /** Whether a response has the requested structure. A chat template may have opened the think tag. */
    public boolean isFollowedBy(GenerationResponse response) {
        String text = response.text();
        return switch (this) {
            case BRIEF -> true;
            case PRINCIPLES -> text.toLowerCase(Locale.ROOT).contains("principles");
            case THINK ->
                text.contains("</think>")
                        && text.indexOf("</think>") == text.lastIndexOf("</think>")
                        && response.finalText().startsWith("<answer>")
                        && response.finalText().endsWith("</answer>");
        };
    }
}
