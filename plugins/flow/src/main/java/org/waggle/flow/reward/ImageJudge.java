package org.waggle.flow.reward;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ColumnReader;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Json;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.task.ProblemColumns;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.flow.image.Image;

/**
 * HiCoGen's subject and relation rewards (arXiv:2511.19965). A vision-language judge scores an image once for each of
 * the n descriptions in a column, and the reward is {@code (s₁ + … + sₙ) / n}, in [0, 1]. It does not apply if n is 0.
 *
 * <p>The paper's subject reward also compares a crop with the subject's own image, from its chain of synthesis.
 */
@Doc(
        "Images: a vision-language judge's mean score for the prompt, or for each subject or relation in a column (HiCoGen).")
public record ImageJudge(
        @Doc("Reward of type judge. It sees the image, and each description in the place of a completion.")
        Reward judge,

        @Default("''")
        @Doc(
                "Dataset column with a description or a list of them; empty for the prompt. The reward does not apply to a row with none.")
        String column)
        implements JudgeWrapper, ColumnReader {
    private static final String PROMPT = "{question}\n\n{completion}\n\n{verdict}";

    public ImageJudge {
        JudgeReward own = JudgeReward.of(judge);
        Check.that(own.showsImages(), "judge.shows-images", false, "must be true");
        Check.that(!own.criteria(), "judge.criteria", true, "must be false");
    }

    @Override
    public Scores score(Group group, StepContext context) {
        List<String> descriptions = descriptions(group.problem());
        if (descriptions.isEmpty()) {
            return Scores.notApplicable(group.size());
        }
        JudgeReward given = JudgeReward.of(judge);
        JudgeReward prompted = given.prompt().isEmpty() ? Records.with(given, "prompt", PROMPT) : given;
        return group.completions().stream()
                .map(image -> prompted.score(
                        questions(group, image, descriptions),
                        context.with(context.seed().at(image.sample()))))
                .map(scores -> mean(scores, descriptions))
                .reduce(Scores.of(), Scores::followedBy);
    }

    /** Returns a group whose prompt shows a generated image, and whose completions are the descriptions. */
    private static Group questions(Group group, Completion image, List<String> descriptions) {
        Problem shown = ProblemImages.with(
                group.problem(), List.of(image.output().orElseThrow().bytes()));
        List<Completion> texts = IntStream.range(0, descriptions.size())
                .mapToObj(i -> new Completion(
                        i, image.tokens(), descriptions.get(i), image.trace(), image.stop(), image.origin(), Map.of()))
                .toList();
        return Records.with(group.with(texts), "problem", shown);
    }

    /** One unreadable verdict fails the image, whose mean would otherwise cover fewer descriptions than the others'. */
    private static Scores mean(Scores each, List<String> descriptions) {
        String words = IntStream.range(0, descriptions.size())
                .mapToObj(i -> descriptions.get(i) + ": "
                        + each.remarks().get(i).words().strip())
                .collect(Collectors.joining("\n"));
        String failure = each.remarks().stream()
                .filter(Remark::isFailure)
                .map(Remark::failure)
                .findFirst()
                .orElse("");
        double mean = DoubleStream.of(each.values()).average().orElseThrow();
        return new Scores(new double[] {mean}, new double[1][0], List.of(new Remark(words, failure)));
    }

    private List<String> descriptions(Problem problem) {
        JsonNode value = column.isEmpty() ? new TextNode(problem.prompt()) : new ProblemColumns(problem).value(column);
        if (value.isMissingNode()) {
            throw RunException.input(
                    "Missing value: column %s (image-judge reads it; write [] where a row has no descriptions)",
                    column);
        }
        List<JsonNode> items = value.isArray() ? Json.elements(value).toList() : List.of(value);
        if (items.stream().anyMatch(JsonNode::isContainerNode)) {
            throw RunException.input(
                    "Invalid column %s: it has nested values (must be a text or a list of texts)", column);
        }
        return items.stream()
                .map(item -> item.asText(""))
                .filter(text -> !text.isBlank())
                .toList();
    }

    @Override
    public void validate(Problem problem) {
        List<String> unused = descriptions(problem);
    }

    @Override
    public boolean takesSourceColumns() {
        return !column.isEmpty();
    }

    @Override
    public boolean mayRead(String name) {
        return name.strip().equalsIgnoreCase(column);
    }

    @Override
    public Kind kind() {
        return Kind.LEARNED_SCORE;
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public boolean supports(String mediaType) {
        return mediaType.equals(Image.PNG);
    }
}
