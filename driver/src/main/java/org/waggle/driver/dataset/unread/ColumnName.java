package org.waggle.driver.dataset.unread;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a column's name says about its values. Content decides whether a column is reported; its name only excuses
 * metadata, or shows that a short value matters even if it never varies.
 *
 * @param words the lower-case words of the name, at least one
 */
public record ColumnName(List<String> words) {
    private static final Pattern BREAK = Pattern.compile("[^\\p{L}]+|(?<=\\p{Ll})(?=\\p{Lu})");

    private static final Set<String> METADATA =
            set("id uid uuid guid idx index hash source dataset origin platform file type"
                    + " kind category categories topic topics domain tag tags task ability style level difficulty language"
                    + " lang model models name title author url uri link license date time timestamp at version count"
                    + " ids embedding embeddings keywords length start end reasons formatting synthetic no row unnamed subject subset len views"
                    + " ts created updated added modified year month day annotator reviewer rater assignee owner");

    private static final Set<String> IDS = set("id uid uuid guid idx index unnamed");
    private static final Set<String> COUNTS = set("n num row total");
    private static final Set<String> WEIGHTS = set("weight weights");
    private static final Set<String> WEIGHED = set("sample row example instance loss");
    private static final Set<String> TIMES = set("time timestamp ts date datetime epoch at created updated modified");

    private static final Set<String> CLASSES = set("category class intent sentiment topic emotion tag label labels");
    /** What has a type or a category of its own, apart from that of the text in it. */
    private static final Set<String> CONTAINERS =
            set("mime content file media source data dataset doc document license");

    private static final Set<String> PROMPTS = set("prompt question query problem instruction");
    private static final Set<String> PROMPT_PARTS = set(
            "prompt question query problem instruction instructions input context passage choices options candidates table schema");
    private static final Set<String> DESCRIPTIONS = set("meta metadata info extra extras");
    private static final Set<String> EXPLANATIONS =
            set("explanation explanations rationale reasoning thinking thought thoughts cot");
    private static final Set<String> TESTS = set("test tests");
    /** Tests check a reply, but what came of them is something to ask about. */
    private static final Set<String> OUTCOMES = set("result results log logs report reports failing failed failure");

    private static final Set<String> VERDICTS = set("correct incorrect wrong verified valid invalid approved");
    /** A bare note may be the input, as a doctor's is, but not one that the staff have added to a row. */
    private static final Set<String> NOTES = set("note notes comment comments");

    private static final Set<String> STAFF = set("internal annotator reviewer rater agent resolution");
    private static final Set<String> REMARKS = set("critique justification reason reasons");
    private static final Set<String> REPLIES =
            set("answer answers label labels result output outputs response responses"
                    + " reply completion completions prediction chosen rejected");
    private static final Set<String> TRUTHS = set(
            "truth truths gt gold golden expected correct corrected revised edited true reference references target targets final best");
    /**
     * Words that tell replies apart. With any other word, as in {@code tool_output}, a name may be that of an input.
     */
    private static final Set<String> KINDS_OF_REPLY = set("ground long short full raw original normalized"
            + " alternative other wrong incorrect model generated predicted possible accepted");
    /** Metadata that may also say what is asked for. */
    private static final Set<String> REQUESTS =
            set("language lang style level task type kind category topic length year month name title");

    private static final Set<String> WRITERS =
            set("annotator worker agent user writer model generator teacher split run");

    private static final Set<String> SOURCES = set("original orig raw source");
    private static final Set<String> SOLUTIONS = set("solution solutions generation generations");
    /** A solution of this kind is what the model is to judge. */
    private static final Set<String> ATTEMPTS = set("student proposed candidate submitted attempted buggy user");

    private static final Set<String> ANSWERS = set("answer answers");

    private static final Set<String> CONTENTS =
            set("answer answers label labels target truth gt gold expected reference"
                    + " result solution output response reply completion chosen rejected prompt question query instruction"
                    + " instructions input context passage body text system hint prefix suffix choices options tools functions"
                    + " image images audio video reasoning rationale explanation unit units");

    private static final Set<String> RATINGS =
            set("score rating reward quality rank helpfulness correctness feedback stars vote thumbs");

    /** Words that can only be about the quality of a reply. */
    private static final Set<String> QUALITIES = set("reward quality helpful helpfulness correct incorrect correctness"
            + " feedback thumbs toxic hallucinated hallucination judge csat");
    /** Words that are about the reply unless another word names their subject, as in {@code lead_score}. */
    private static final Set<String> JUDGMENTS = set("is was has total overall avg mean human user review qa test tests"
            + " status state outcome verdict right good bad ok pass passed failed error success accepted flagged safe");

    private static Set<String> set(String words) {
        return Set.of(words.split(" ", -1));
    }

    /** Splits a name into its words. */
    public static ColumnName of(String name) {
        List<String> words = BREAK.splitAsStream(name)
                .filter(word -> !word.isEmpty())
                .map(word -> word.toLowerCase(Locale.ROOT))
                .toList();
        return new ColumnName(words.isEmpty() ? List.of(name) : words);
    }

    /** Whether it says where a row is from or what kind it is, as {@code data_source} does. */
    boolean isMetadata() {
        return METADATA.contains(last()) || isCount();
    }

    /** Whether it counts something, as {@code num_words} does and {@code total_reward} does not. */
    private boolean isCount() {
        return words.size() > 1 && COUNTS.contains(words.get(0)) && !isRating() && !words.contains("weight");
    }

    /** Whether it can only say how much its row counts, as {@code sample_weight} does. */
    boolean isRowWeight() {
        return words.size() == 2 && WEIGHED.contains(words.get(0)) && WEIGHTS.contains(last());
    }

    /** Whether it is a weight or a count that does not say of what, unlike {@code word_count}. */
    boolean isBareAmount() {
        return words.size() == 1 && (WEIGHTS.contains(last()) || last().equals("count"));
    }

    /** Whether it says which row this is or when it was made, as {@code task_id} and {@code created_at} do. */
    public boolean isStamp() {
        return IDS.contains(last()) || TIMES.contains(last());
    }

    /** Whether it marks rows that were made in a special way, as {@code custom_instruction} does. */
    boolean isProvenance() {
        return words.get(0).equals("custom");
    }

    /** Whether it is the text that the prompt was derived from, as {@code original_question} is. */
    boolean isSourceOfPrompt() {
        return words.size() > 1 && SOURCES.contains(words.get(0)) && PROMPTS.contains(last());
    }

    /** Whether it is named like the class of a text. */
    public boolean isClass() {
        return CLASSES.contains(words.get(0))
                || ((CLASSES.contains(last()) || last().equals("type")) && !hasAny(CONTAINERS));
    }

    /** Whether it is named like a part of a prompt, which may then be short, or the same in all rows. */
    public boolean isPromptPart() {
        boolean isTargetLanguage =
                words.size() == 2 && Set.of("target", "tgt").contains(words.get(0)) && last().startsWith("lang");
        return isTargetLanguage || (PROMPT_PARTS.contains(last()) && !isCount() && !isSourceOfPrompt());
    }

    /** Whether it holds a reply, or explains or judges one, so that a model is not meant to see it. */
    public boolean isAboutReply() {
        return isAboutReply(false);
    }

    /** As {@link #isAboutReply()}. If the values are texts, {@code quality_report} is no rating. */
    boolean isAboutReply(boolean hasTexts) {
        return !isPromptPart()
                && (isReply()
                        || isSolution()
                        || isExplanation()
                        || (isRating() && !last().equals("feedback") && (!hasTexts || RATINGS.contains(last())))
                        || (hasAny(TESTS) && !hasAny(OUTCOMES))
                        || REMARKS.contains(last())
                        || (STAFF.contains(words.get(0)) && NOTES.contains(last())));
    }

    boolean isTolerance() {
        return Set.of("tolerance", "tol", "atol", "rtol").contains(last());
    }

    /** Whether it says if something is right, as {@code is_correct} does. */
    boolean isVerdict() {
        return VERDICTS.contains(last());
    }

    /** Whether a flag, a status or a rating of this name would judge the reply, and not a customer or a product. */
    boolean judgesReply() {
        return hasAny(QUALITIES)
                || words.stream()
                        .allMatch(word -> Stream.of(JUDGMENTS, VERDICTS, RATINGS, REPLIES)
                                .anyMatch(known -> known.contains(word)));
    }

    boolean isReply() {
        return (hasAny(REPLIES) || hasAny(TRUTHS))
                && words.stream()
                        .allMatch(word ->
                                REPLIES.contains(word) || TRUTHS.contains(word) || KINDS_OF_REPLY.contains(word));
    }

    /** Whether it says which row this is or who wrote it, and so differs between two replies to one prompt. */
    boolean isOrigin() {
        return (isMetadata() && !REQUESTS.contains(last())) || hasAny(WRITERS);
    }

    /** Whether its sentences would say what to do, even if they are the same in all rows. */
    boolean isInstruction() {
        return hasAny(Set.of("task", "definition", "guideline", "guidelines", "policy", "rules"));
    }

    /** Whether its fields describe their row, as those of {@code extra_info} do. */
    boolean isDescription() {
        return hasAny(DESCRIPTIONS);
    }

    /** Whether it is named like the right answer, as {@code ground_truth} and {@code gold_answer} are. */
    public boolean isTruth() {
        return hasAny(TRUTHS) && isReply();
    }

    /** Whether it is named like further right answers, as {@code accepted_answers} is. */
    boolean isAlternative() {
        return ANSWERS.contains(last())
                && words.subList(0, words.size() - 1).stream()
                        .allMatch(Set.of("accepted", "alternative", "other", "possible")::contains);
    }

    boolean isExplanation() {
        return EXPLANATIONS.contains(last());
    }

    boolean isSolution() {
        return hasAny(SOLUTIONS) && !hasAny(ATTEMPTS);
    }

    boolean isAnswer() {
        return hasAny(ANSWERS);
    }

    /** Whether it is part of an example, however short its values are. */
    boolean isContent() {
        return hasAny(CONTENTS);
    }

    boolean isRating() {
        return hasAny(RATINGS);
    }

    private String last() {
        return words.get(words.size() - 1);
    }

    private boolean hasAny(Set<String> known) {
        return words.stream().anyMatch(known::contains);
    }
}
