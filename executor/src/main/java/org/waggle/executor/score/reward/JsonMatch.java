package org.waggle.executor.score.reward;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.CellJson;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.answer.JsonReply;

/**
 * Compares a reply with the ground truth by value. An object or a list is scored by {@link FieldComparison}, which also
 * gives the metrics. Any other ground truth scores 0 or 1, and has no metrics.
 */
@Doc("Compares the reply with the ground truth as JSON values, with partial credit by field; only a wholly right reply"
        + " scores 1. Logs each field's precision and recall. A ground truth that is not JSON is compared as text.")
public record JsonMatch(
        @Auto(Choice.LABEL_MAPS)
        @Doc("Dotted names of the objects whose keys are data, and must not become names of metrics; '.' is the whole"
                + " ground truth. Scores do not depend on it.")
        List<String> maps,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {

    public JsonMatch {
        maps = List.copyOf(maps);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        return compared(problem, completion.text()).score();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        List<Compared> all = group.completions().stream()
                .map(each -> compared(
                        group.problem(),
                        withholdsCredit(each) ? "" : each.reply().text()))
                .toList();
        return new Scores(
                all.stream().mapToDouble(Compared::score).toArray(),
                new double[all.size()][0],
                all.stream()
                        .map(each -> new Remark("", "", true, Map.of(), each.metrics()))
                        .toList());
    }

    private Compared compared(Problem problem, String reply) {
        String answer = problem.answerFor("json");
        String stated = FinalAnswer.ofGroundTruth(answer);
        Optional<JsonNode> truth =
                JsonReply.of(answer).or(() -> JsonReply.of(stated)).or(() -> inPython(stated));
        boolean isSame = !reply.isBlank()
                && (reply.strip().equals(answer.strip())
                        || FinalAnswer.tagged(reply).equals(stated));
        if (truth.isEmpty()) {
            return new Compared(isSame ? 1 : 0, Map.of());
        }
        JsonNode written = JsonReply.of(reply).orElse(isSame ? truth.get() : MissingNode.getInstance());
        FieldComparison fields = new FieldComparison(truth.get(), written, maps);
        return new Compared(fields.score(), truth.get().isContainerNode() ? fields.metrics() : Map.of());
    }

    /** Reads a dict, a list or a boolean as pandas writes it into a CSV cell. */
    private static Optional<JsonNode> inPython(String cell) {
        if (cell.equals("True") || cell.equals("False")) {
            return Optional.of(BooleanNode.valueOf(cell.equals("True")));
        }
        JsonNode value = CellJson.parsed(new TextNode(cell));
        return value.isContainerNode() ? JsonReply.of(value.toString()) : Optional.empty();
    }

    private record Compared(double score, Map<String, List<Double>> metrics) {}
}
