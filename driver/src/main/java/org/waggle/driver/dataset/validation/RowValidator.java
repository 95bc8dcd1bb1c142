package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.format.NoPreference;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.reader.ColumnPreview;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.MaskedTokens;

/**
 * Validates each row independently: builds its problem, checks its length and assigns its split.
 *
 * @param model the model whose tokenizer measures lengths, broadcast because the tokenizer takes megabytes; null to
 *     skip length checks
 * @param required the recipe's requirements on rows
 * @param keys tells apart the rows of an environment
 * @param heldOut whether all these rows are held out
 * @param split decides for any other rows
 * @param buckets the number of buckets in the snapshot
 * @param observed collects the columns of the rows
 */
public record RowValidator(
        RowTask settings,
        RowDecoder decoder,
        @Nullable Broadcast<ModelSpec> model,
        SerializableStorage hadoop,
        RequiredColumns required,
        ProblemKeys keys,
        boolean heldOut,
        RowSplit split,
        int buckets,
        ObservedSchema observed)
        implements MapPartitionsFunction<Row, Row> {
    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        RowLocation location = new RowLocation(hadoop.open());
        Observers observers = new Observers(
                observed.ofTask(), observed.surveyOfTask(settings), observed.lengthsOfTask(), new BadRows());
        RowFilters filters = new RowFilters(required.consumers());
        Iterable<Row> all = () -> rows;
        return filters.finished(StreamSupport.stream(all.spliterator(), false)
                .peek(location::next)
                .filter(Predicate.not(decoder::isBlank))
                .map(row -> started(row, location.copy(), filters, observers))
                .map(this::counted)
                .iterator());
    }

    /**
     * Returns the {@link RowSplit#share} of each usable row. A validated row does not tell it, since its prompt may
     * have been extended or truncated.
     */
    public Iterator<Double> shares(Iterator<Row> rows) {
        Queue<Row> pending = new ArrayDeque<>();
        Iterable<Row> all = () -> rows;
        Iterable<Row> validated = () -> call(StreamSupport.stream(all.spliterator(), false)
                .peek(row -> {
                    if (!decoder.isBlank(row)) {
                        pending.add(row);
                    }
                })
                .iterator());
        return StreamSupport.stream(validated.spliterator(), false)
                .map(result -> Optional.of(pending.remove())
                        .filter(any -> ValidatedRows.status(result).isKept()))
                .filter(Optional::isPresent)
                .map(row -> share(row.orElseThrow()))
                .iterator();
    }

    private double share(Row usable) {
        try {
            Identified own = identified(decoder.decode(usable), decoder.typed(usable));
            return split.share(settings, own.problem(), own.question());
        } catch (BadRow e) {
            throw new IllegalStateException("Cannot read a validated row again", e);
        }
    }

    /** What a task collects about its rows. */
    private record Observers(Schema schema, PartitionSurvey survey, IntConsumer lengths, BadRows bad) {}

    private Supplier<Row> counted(Supplier<Row> started) {
        return () -> {
            Row finished = started.get();
            observed.rows().add(1);
            return finished;
        };
    }

    /** Validates a row and starts its filters. Whatever depends on the order of the rows is left to the result. */
    private Supplier<Row> started(Row row, RowLocation location, RowFilters filters, Observers observers) {
        Supplier<Row> place = () -> location.kept(row);
        try {
            JsonNode decoded = decoder.decode(row);
            observers.schema().add(decoded);
            Optional<RowStatus> mark = split.marked(decoded, settings);
            if (mark.isPresent() && !mark.get().isKept()) {
                Row leftOut =
                        split.marks() == RowSplit.Marks.VALIDATION ? test(decoded) : ValidatedRows.counted(mark.get());
                return () -> leftOut;
            }
            Row examined = validated(decoded, decoder.typed(row), mark.isPresent(), () -> location.of(row), observers);
            Future<Optional<String>> defect = filters.reasonToDrop(examined);
            return () -> Background.await(defect)
                    .map(reason -> observers.bad().dropped(reason, place))
                    .orElseGet(() -> {
                        report(decoded, row, examined, observers, place);
                        return examined;
                    });
        } catch (EmptyCompletion e) {
            return () -> ValidatedRows.counted(RowStatus.EMPTY_COMPLETION);
        } catch (NoPreference e) {
            return () -> ValidatedRows.counted(RowStatus.NO_PREFERENCE);
        } catch (BadRow e) {
            if (settings.invalid() == BadRowAction.REFUSE) {
                String remedy = e instanceof MissingRole
                        ? ""
                        : " (fix it, or %s)".formatted(Term.SET_ADVICE.of("task.invalid=drop"));
                throw RunException.input("Invalid row: %s: %s%s", location.of(row), e.marked(), remedy);
            }
            return () -> observers.bad().dropped(e.reason(), place);
        }
    }

    private void report(JsonNode decoded, Row row, Row examined, Observers observers, Supplier<Row> place) {
        if (model != null
                && !heldOut
                && !required.consumers().phases().isEmpty()
                && ValidatedRows.status(examined).isKept()) {
            new RowReport(settings, required, model.value(), decoder, this::tokens)
                    .add(decoded, ColumnPreview.of(row), examined, observers.survey(), place);
        }
    }

    /** Returns the {@link Questions#standIn} of a row's problem without validating it; empty if that cannot be read. */
    public Optional<Problem> asked(Row row) {
        return identified(row, any -> true).map(Identified::standIn);
    }

    /** As {@link #asked(Row)}, but empty for a row that is not marked as a validation or test row. */
    public Optional<Problem> askedIfMarked(Row row) {
        return identified(row, decoded -> split.marked(decoded, settings).isPresent())
                .map(Identified::standIn);
    }

    /** Returns a row's problem without validating it; empty if that cannot be read. */
    public Optional<Problem> problem(Row row) {
        return identified(row, any -> true).map(Identified::problem);
    }

    private Optional<Identified> identified(Row row, Predicate<JsonNode> isWanted) {
        Optional<JsonNode> decoded =
                decoder.isBlank(row) ? Optional.empty() : decoder.tryDecode(row).filter(isWanted);
        try {
            return decoded.isEmpty()
                    ? Optional.empty()
                    : Optional.of(identified(decoded.get(), JsonNodeFactory.instance.objectNode()));
        } catch (BadRow e) {
            return Optional.empty();
        }
    }

    /** A test row need not be valid. */
    private Row test(JsonNode row) {
        try {
            return ValidatedRows.test(
                    sortKey(
                            row,
                            identified(row, JsonNodeFactory.instance.objectNode())
                                    .question()),
                    buckets);
        } catch (BadRow e) {
            return ValidatedRows.counted(RowStatus.TEST);
        }
    }

    private Row validated(
            JsonNode row, ObjectNode typed, boolean isMarked, Supplier<String> location, Observers observers)
            throws BadRow {
        Identified own = identified(row, typed);
        boolean isHeldOut = heldOut || isMarked || split.holdsOut(settings, own.problem(), own.question());
        return isHeldOut && split.isSeen(own.problem())
                ? test(row)
                : checked(row, own.problem(), own.question(), isHeldOut, location, observers);
    }

    private record Identified(Problem problem, Fingerprint question) {
        Problem standIn() {
            return Questions.standIn(problem, question);
        }
    }

    private Identified identified(JsonNode row, ObjectNode typed) throws BadRow {
        boolean opensEpisodes = required.consumers().openEpisodes();
        Problem problem = ValidatedRows.identified(read(row, typed));
        // Rows of token ids have no text to tell them apart.
        Fingerprint question = trl().isPresent() ? Fingerprint.of(problem.id()) : ValidatedRows.question(problem);
        problem = decoder.problem(row, problem);
        question = decoder.question(problem, question);
        if (required.consumers().environment().buildsProblems()
                || (opensEpisodes && problem.prompt().isBlank())) {
            question = Fingerprint.of(question.name() + keys.of(row, problem));
            problem = new Problem(question.name(), problem.prompt(), problem.chat(), problem.answer(), problem.extra());
        }
        return new Identified(problem, question);
    }

    private Row checked(
            JsonNode row,
            Problem problem,
            Fingerprint question,
            boolean isHeldOut,
            Supplier<String> location,
            Observers observers)
            throws BadRow {
        LengthCheck.Result fitted;
        try {
            SortedSet<String> absent = new RequiredColumnsCheck(settings, required).check(row, problem, isHeldOut);
            Split own = isHeldOut ? Split.HELD_OUT : Split.TRAIN;
            fitted =
                    fitted(row, new RequiredNames(settings, required.consumers().of(own)).addedTo(problem), own);
            if (!isHeldOut && keepsWholeDocuments()) {
                observers
                        .survey()
                        .texts()
                        .add(ProblemLength.characters(problem), fitted.excess().isEmpty());
            }
            if (fitted.excess().isEmpty()) {
                RowStatus status = isHeldOut ? RowStatus.HELD_OUT : trainingStatus(problem);
                observers.lengths().accept(fitted.length().total());
                if (status == RowStatus.TRAIN && fitted.isUseful() && (required.reply() || required.pair())) {
                    observers.survey().longest().add(fitted.length());
                }
                return fitted.isUseful()
                        ? ValidatedRows.problem(fitted.problem(), sortKey(row, question), absent, status, buckets)
                        : ValidatedRows.counted(RowStatus.UNTRAINED);
            }
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            // The row's location replaces the id, and equal reasons are counted together.
            throw new BadRow("%s", e.marked().replace(Term.OF_PROBLEM.of(problem.id()), ""));
        }
        if (settings.tooLong() == BadRowAction.REFUSE) {
            throw RunException.input(
                    "Invalid row: %s: %s; or %s)",
                    location.get(), fitted.excess(), Term.SET_ADVICE.of("task.too-long=drop"));
        }
        return ValidatedRows.counted(RowStatus.TOO_LONG);
    }

    /** Whether the rows are plain documents, and no setting says what to do with long ones. */
    private boolean keepsWholeDocuments() {
        return RowTask.isPlainText(settings.columns()) && settings.maxTokens() == 0 && trl().isEmpty();
    }

    /**
     * Returns the reader for TRL preprocessing, if enabled. Episodes skip it: their environment builds the
     * conversation.
     */
    private Optional<TrlReader> trl() {
        return settings.preprocessing() instanceof Preprocessing.Trl rules
                        && !required.consumers().openEpisodes()
                ? Optional.of(new TrlReader(settings, rules, required))
                : Optional.empty();
    }

    private List<MaskedTokens> tokens(JsonNode row) throws BadRow {
        Prompts prompts = TokenizerCache.prompts(Objects.requireNonNull(model).value());
        List<MaskedTokens> sequences = trl().isPresent() ? trl().get().sequences(row, prompts) : List.of();
        return sequences.isEmpty()
                ? RowTokens.of(prompts, read(row, JsonNodeFactory.instance.objectNode()))
                : sequences;
    }

    private Problem read(JsonNode row, ObjectNode typed) throws BadRow {
        boolean hasTemplate = model == null || readsConversations(model.value());
        boolean opensEpisodes = required.consumers().openEpisodes();
        RowProblem reader =
                new RowProblem(settings, hasTemplate, required.reply(), opensEpisodes || decoder.allowsEmptyPrompts());
        if (model != null && !opensEpisodes) {
            reader = reader.continuing(model.value().prompts());
        }
        Problem problem = trl().isPresent() ? trl().get().problem(row) : reader.of(row);
        return new ReservedValues(settings, required)
                .added(row, typed, new RowImages(row).addedTo(problem), hasTemplate);
    }

    /**
     * Returns whether a model accepts conversations: it has a chat template, or is an encoder, which reads them as
     * transcripts.
     */
    private static boolean readsConversations(ModelSpec spec) {
        return spec.prompts() instanceof PromptRecipe.Chat || spec.isEncoder();
    }

    private RowStatus trainingStatus(Problem problem) {
        String label =
                settings.columns().containsKey(RowTask.LABEL) ? problem.extra().get(RowTask.LABEL) : null;
        return label != null && required.consumers().imitate() && Labels.isNegative(label)
                ? RowStatus.NEGATIVE
                : RowStatus.TRAIN;
    }

    private LengthCheck.Result fitted(JsonNode row, Problem problem, Split split) throws BadRow {
        if (model == null) {
            return new LengthCheck.Result(problem, "", true);
        }
        List<MaskedTokens> sequences =
                trl().isPresent() ? trl().get().sequences(row, TokenizerCache.prompts(model.value())) : List.of();
        return sequences.isEmpty()
                ? DataRules.of(settings, required, model.value()).fit(problem, split)
                : new LengthCheck(settings, required, model.value(), split).of(problem, sequences);
    }

    private Fingerprint sortKey(JsonNode row, Fingerprint question) throws BadRow {
        String column = settings.orderColumn().orElse(null);
        if (column == null
                || (settings.preprocessing().shuffle()
                        && RowValues.optional(row, column).isEmpty())) {
            return question;
        }
        try {
            return question.at(Long.parseLong(RowValues.present(row, column).asText()));
        } catch (NumberFormatException e) {
            throw new BadRow("column '%s' must be an integer, since it orders the rows", column);
        }
    }
}
