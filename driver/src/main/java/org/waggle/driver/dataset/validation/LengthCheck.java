package org.waggle.driver.dataset.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.message.Term;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.EpisodeFormat;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Truncation;

/** Applies a text model's length limits to the rows of one split. */
record LengthCheck(RowTask settings, RequiredColumns required, ModelSpec model, Split split) {

    /**
     * A row after truncation.
     *
     * @param excess the start of an error message about the limit that the row still exceeds, without the remedy; empty
     *     if the row fits
     * @param isUseful false if the row should have tokens in the loss but has none left
     * @param length its tokens, as far as they are trained on; 0 if they were not counted
     */
    record Result(Problem problem, String excess, boolean isUseful, ProblemLength length) {
        Result(Problem problem, String excess, boolean isUseful) {
            this(problem, excess, isUseful, new ProblemLength(0, 0));
        }
    }

    /** Checks the length of a problem whose tokens are not stored in the snapshot. */
    Result of(Problem problem) {
        boolean truncates = settings.truncate() != Truncation.NONE;
        long characters = ProblemLength.characters(problem);
        if (!truncates
                && !model.isEncoder()
                && characters
                        > ProblemLength.maxCharacters(settings.maxTokens() == 0 ? limit() : settings.maxTokens())) {
            String most = settings.maxTokens() == 0
                    ? "the model's context length " + limit()
                    : Term.ROW_LIMIT.of() + " " + settings.maxTokens();
            return new Result(problem, "%,d characters (must be at most %s".formatted(characters, most), true);
        }
        ProblemLength length = length(problem);
        if (truncates && withAnswer(length, problem).total() > limit()) {
            Problem cut = new LengthLimit(settings.truncate(), limit()).storedIn(problem);
            return new Result(
                    cut,
                    promptExcess(cut),
                    sequences(cut).stream().allMatch(each -> each.trainedTokens() > 0),
                    new ProblemLength(Math.min(length.prompt(), limit()), limit()));
        }
        int trained = split == Split.TRAIN && (required.reply() || required.pair())
                ? withAnswer(length, problem).total()
                : 0;
        String excess = excess(length.total(), Math.max(length.prompt() + sampled(), trained));
        return new Result(problem, excess, true, trained > 0 ? new ProblemLength(length.prompt(), trained) : length);
    }

    /** Truncates and checks a problem's tokenized sequences, and stores them in the problem. */
    Result of(Problem problem, List<MaskedTokens> whole) throws BadRow {
        Packing packing = settings.preprocessing().packingOf(split);
        if (ProblemImages.any(problem)) {
            requireImages(problem, packing);
        } else {
            requireKnownTokens(whole);
        }
        Truncation mode = switch (packing) {
            case NONE -> settings.truncate();
            case BFD -> Truncation.KEEP_START;
            case BFD_SPLIT, WRAPPED -> Truncation.NONE;
        };
        LengthLimit limit = new LengthLimit(mode, limit());
        List<MaskedTokens> kept =
                whole.stream().map(this::withShortParts).map(limit::cut).toList();
        Problem stored = MaskedTokens.store(kept, longest(kept) < longest(whole) ? limit.storedIn(problem) : problem);
        if (packing != Packing.NONE) {
            // Even a row without a trained token takes room in its pack.
            return new Result(stored, "", true);
        }
        String excess = excess(longest(kept), longest(kept));
        return new Result(
                stored,
                excess.isEmpty() ? promptExcess(stored) : excess,
                kept.stream().allMatch(MaskedTokens::isTrained),
                new ProblemLength(kept.get(0).firstTrained(), longest(kept)));
    }

    private void requireKnownTokens(List<MaskedTokens> sequences) throws BadRow {
        int vocabulary = model.text().vocabulary();
        if (sequences.stream()
                .flatMapToInt(each -> IntStream.of(each.ids()))
                .anyMatch(id -> id < 0 || id >= vocabulary)) {
            throw new BadRow("a token id is outside the model's vocabulary of %,d", vocabulary);
        }
    }

    /** Tokenizing has read only the images' headers. */
    private void requireImages(Problem problem, Packing packing) throws BadRow {
        if (packing != Packing.NONE) {
            throw new BadRow("it has images, so it cannot be packed (turn packing off)");
        }
        ProblemImages.of(problem)
                .forEach(TokenizerCache.prompts(model).processor().vision()::validate);
    }

    /** Applies the separate limits of the prompt and the completion of a pair or a labelled row. */
    private MaskedTokens withShortParts(MaskedTokens side) {
        if (!(required.pair() || required.label()) || !(settings.preprocessing() instanceof Preprocessing.Trl rules)) {
            return side;
        }
        int start = side.firstTrained();
        return side.truncated(
                start - kept(start, rules.maxPromptTokens()),
                start + kept(side.length() - start, rules.maxCompletionTokens()));
    }

    private static int kept(int tokens, int limit) {
        return limit == 0 ? tokens : Math.min(tokens, limit);
    }

    private static int longest(List<MaskedTokens> sequences) {
        return sequences.stream().mapToInt(MaskedTokens::length).max().orElse(0);
    }

    private ProblemLength length(Problem problem) {
        Problem used = withoutUnusedPair(problem);
        return ProblemLength.of(
                model, settings, required.consumers().openEpisodes() ? EpisodeFormat.withCallsParsed(used) : used);
    }

    /** Removes the rejected completion if the SFT target doubles as the chosen one, and no phase needs the pair. */
    private Problem withoutUnusedPair(Problem problem) {
        String chosen = settings.columns().getOrDefault(RowTask.CHOSEN, "");
        String target = settings.columns()
                .getOrDefault(RowTask.COMPLETION, settings.columns().get(RowTask.MESSAGES));
        if (required.pair() || !required.reply() || !chosen.equals(target)) {
            return problem;
        }
        Map<String, String> extra = new TreeMap<>(problem.extra());
        extra.remove(RowTask.REJECTED);
        return new Problem(problem.id(), problem.prompt(), problem.chat(), problem.answer(), extra);
    }

    private ProblemLength withAnswer(ProblemLength length, Problem problem) {
        return required.reply() && !problem.extra().containsKey(RowTask.COMPLETION)
                ? length.withAnswer(model, problem)
                : length;
    }

    /** Returns the sequences that the phases train on. A held-out row may lack some. */
    private List<TrainingSequence> sequences(Problem problem) {
        CompletionEncoder encoder = new CompletionEncoder(TokenizerCache.prompts(model));
        Seed any = new Seed(0);
        List<TrainingSequence> sequences = new ArrayList<>();
        if (required.reply()) {
            sequences.add(encoder.conversation(problem, settings.demonstration(problem, any)));
        }
        if (required.pair() && problem.extra().keySet().containsAll(List.of(RowTask.CHOSEN, RowTask.REJECTED))) {
            sequences.addAll(encoder.pair(problem, settings.preference(problem, any)));
        }
        return sequences;
    }

    /**
     * Describes the limit that the prompt plus a sampled completion exceeds. Returns an empty string if they fit, or if
     * the row is only trained on and never sampled from.
     */
    private String promptExcess(Problem problem) {
        if (sampled() == 0 && (required.reply() || required.pair())) {
            return "";
        }
        int prompt = TokenizerCache.prompts(model).tokens(problem).length;
        return excess(prompt, prompt + sampled());
    }

    private String excess(int rowTokens, int contextTokens) {
        String ofRow = rowExcess(settings, rowTokens);
        if (!ofRow.isEmpty()) {
            return ofRow;
        }
        int context = model.text().maxPositions();
        return contextTokens <= context
                ? ""
                : "%d tokens with its completion (must be at most the model's context length %d"
                        .formatted(contextTokens, context);
    }

    /**
     * Returns the {@link Result#excess} message if {@code tokens} exceeds the task's {@code max-tokens}, and otherwise
     * an empty string.
     */
    static String rowExcess(RowTask settings, int tokens) {
        return tokens > settings.maxTokensWithin(Integer.MAX_VALUE)
                ? "%d tokens (must be at most %s %d".formatted(tokens, Term.ROW_LIMIT.of(), settings.maxTokens())
                : "";
    }

    private int limit() {
        return settings.maxTokensWithin(model.text().maxPositions());
    }

    private int sampled() {
        return required.consumers().sampledTokens(split);
    }
}
