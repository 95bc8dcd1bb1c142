package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.data.Remark;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.http.Service;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.ModelJudge;
import org.waggle.executor.rollout.inference.Prompting;

/**
 * An LLM judge, whose response ends with a verdict line. With {@code n} parseable votes v, the score is {@code (v₁ + …
 * + vₙ) / n}, in [0, 1].
 *
 * <p>Papers: {@code compares} and {@code votes} follow DeepSeek-GRM (arXiv:2504.02495), which sums grades from 1 to 10
 * over votes with shuffled completions; here they are averaged. {@code criteria} follows OpenRubrics
 * (arXiv:2510.07743), where a model first writes a rubric.
 */
@Doc("An LLM judge: prompts a language model for a yes/no verdict or a grade on each completion.")
public record JudgeReward(
        @Resource(value = Resource.Kind.MODEL, unless = "server")
        @Doc("Judge model: a recipe model (frozen, or trained by an earlier phase), a finished run, a model folder"
                + " or a Hugging Face Hub id. With server, the served model name.")
        String model,

        @Doc("Question for the judge, such as \"Is the answer correct?\".")
        String question,

        @Default("''")
        @Doc("Full URL of an OpenAI-compatible chat completions endpoint; ${NAME} expands as in headers. Empty runs"
                + " the model on the executors.")
        String server,

        @Default("{}")
        @Doc("HTTP headers. ${NAME} expands to an environment variable on the executors, as in Authorization:"
                + " \"Bearer ${JUDGE_KEY}\".")
        Map<String, String> headers,

        @Default("{}")
        @Doc("Fields to add or override in each request, such as reasoning_effort: low; null removes a field.")
        ObjectNode extraBody,

        @Default("600")
        @Doc("Request timeout in seconds. engine.component-timeout-seconds does not apply to LLM judges.")
        int timeoutSeconds,

        @Default("6")
        @Doc("Maximum retries after a transient failure, >= 0, with exponential backoff from 0.5 s to 30 s.")
        int retries,

        @Default("32") @Doc("Maximum concurrent requests per executor, from 1 to 1024.")
        int concurrency,

        @Default("yes-no") @Doc("Format of the verdict that ends the judge's response.")
        VerdictForm verdict,

        @Default("false")
        @Doc("Whether to judge all completions of a prompt together (listwise), reordered for each vote.")
        boolean compares,

        @Default("false") @Doc("Whether the judge first generates a rubric from the prompt and then applies it.")
        boolean criteria,

        @Default("\"\"")
        @Doc("Step separator, such as a newline. Each step is judged with the preceding ones, and the minimum is the"
                + " score. Empty judges the whole completion.")
        String separator,

        @Default("1") @Doc("Number of verdicts to sample. The score is the mean of those that can be parsed.")
        int votes,

        @Default("{temperature: 0.5, max-tokens: 2048}")
        @Doc("Sampling parameters of the judge. A single vote always uses greedy decoding.")
        SamplingSettings sampling,

        @Default("true") @Doc("Whether the judge sees the ground truth, if there is one.")
        boolean showsAnswer,

        @Default("''")
        @Doc("Prompt template with the placeholders {question}, {prompt}, {answer}, {criteria}, {completion} and"
                + " {verdict} (the format instruction); empty for the built-in one.")
        String prompt,

        @Default("''")
        @Doc("Rubric prompt template with the placeholders {prompt} and {question}; empty for the built-in one.")
        String criteriaPrompt,

        @Default("auto")
        @Doc("Prompt format of a local judge: chat, plain, or auto (as in its training run, else chat if it has a chat"
                + " template).")
        Prompting prompting,

        @Default("{}")
        @Doc("Chat template arguments (chat_template_kwargs) as JSON values, such as enable_thinking: \"false\".")
        Map<String, String> variables,

        @Default("bfloat16") @Doc("Compute precision of a local judge.")
        Precision precision,

        @Default("1") @Doc("Number of CPU threads of a local judge.")
        int threads,

        @Default("brief")
        @Doc("What the judge writes before its verdict: brief (a few sentences), principles (weighted principles, then"
                + " a critique) or think (scores by dimension in <think> tags, with the verdict in <answer> tags).")
        JudgeReasoning reasoning,

        @Default("auto")
        @Doc(
                "Quantization of a local judge's linear layers: nf4, fp4, none, or auto (as the model is declared, stored or trained).")
        Quantization quantization,

        @Default("0")
        @Doc("Sequences that a local judge decodes at once; 0 is 32 on CPUs, and on a GPU as many as fit, up to 256.")
        int slots,

        @Default("true") @Doc("Whether the judge sees the prompt's images. A judge that reads only text needs false.")
        boolean showsImages)
        implements ModelJudge {
    private static final ObjectMapper JSON = new ObjectMapper();

    public JudgeReward {
        Check.that(!model.isBlank(), "model", "''", "must name a model");
        if (!server.isEmpty()) {
            Service.checkAddress("server", server);
            Check.that(
                    server.matches("[^?#]*/chat/completions([?].*)?"),
                    "server",
                    server,
                    "must be the full URL, ending in /chat/completions");
        }
        headers = new Service(server, headers, timeoutSeconds, retries).headers();
        Check.that(extraBody.isEmpty() || !server.isEmpty(), "extra-body", "a map", "must be empty without a server");
        ChatRequests.check(extraBody);
        Check.that(
                !quantization.isFourBit() || server.isEmpty(),
                "quantization",
                quantization.key(),
                "must not be set with a server, which loads the model itself");
        Check.that(concurrency >= 1 && concurrency <= 1024, "concurrency", concurrency, "must be from 1 to 1024");
        new JudgePrompt(question, prompt, criteriaPrompt, showsAnswer, reasoning).check(criteria);
        Check.that(separator.isEmpty() || !compares, "separator", separator, "must be empty when compares is true");
        Check.that(votes >= 1, "votes", votes, "must be >= 1");
        Check.that(
                votes == 1 || compares || sampling.temperature() > 0,
                "votes",
                votes,
                "must be 1 when sampling.temperature is 0: all votes would be the same");
        variables = Collections.unmodifiableMap(new TreeMap<>(variables));
        variables.forEach(JudgeReward::json);
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
        SlotPlanner.validated("slots", slots);
    }

    /** Parses the JSON value of a chat template variable. */
    static JsonNode json(String name, String json) {
        JsonNode value = JSON.missingNode();
        try {
            value = JSON.readTree(json);
        } catch (JsonProcessingException e) {
            // Reported below.
        }
        Check.that(
                !value.isMissingNode(), "variables." + name, json, "must be JSON, such as \"false\" or '\"a text\"'");
        return value;
    }

    @Override
    public boolean generatesLocally() {
        return server.isEmpty();
    }

    @Override
    public Optional<JudgeModel> localModel() {
        return server.isEmpty()
                ? Optional.of(new JudgeModel(
                        model, JudgeModel.Answer.WORDS, prompting, variables, precision, quantization, threads))
                : Optional.empty();
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public Kind kind() {
        return verdict instanceof VerdictForm.YesNo ? Kind.LEARNED_VERDICT : Kind.LEARNED_SCORE;
    }

    @Override
    public int concurrentGroups() {
        return server.isEmpty() ? 1 : concurrency;
    }

    @Override
    public boolean judgesAlone() {
        return !compares;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return score(group, context, UnaryOperator.identity());
    }

    /**
     * Scores a group using only the votes that a filter keeps.
     *
     * @param filter receives all votes on the same completions, and returns the votes that count
     */
    public Scores score(Group group, StepContext context, UnaryOperator<List<Vote>> filter) {
        return new Voting(this, generator(group.problem())).scores(group, context.seed(), filter);
    }

    /** Returns a question to the judge with the images of the problem that it is about, unless those are hidden. */
    public Problem withImagesOf(Problem judged, Problem question) {
        return showsImages ? ProblemImages.copied(judged, question) : question;
    }

    /** Returns the judge's model, in this process or on a server, for questions about one problem and its images. */
    public TextGenerator generator(Problem judged) {
        TextGenerator generator = localModel()
                .<TextGenerator>map(local -> new LocalGenerator(local, slots))
                .orElseGet(() -> new ServedGenerator(
                        new Service(server, headers, timeoutSeconds, retries),
                        new ChatRequests(model, variables, extraBody),
                        concurrency));
        return showsImages && ProblemImages.any(judged)
                ? new ImageGenerator(generator, ProblemImages.of(judged))
                : generator;
    }

    /** Returns the builder of the judge's prompts. */
    public JudgePrompt text() {
        return new JudgePrompt(question, prompt, criteriaPrompt, showsAnswer, reasoning);
    }

    /**
     * Returns the sampling settings for generating {@code samples} responses to one prompt. A single response uses
     * greedy decoding.
     */
    public SamplingSettings settings(int samples) {
        return samples > 1 ? sampling : Records.with(sampling, "temperature", 0.0);
    }

    /** Returns the value of a component's key {@code judge}, which must be an LLM judge. */
    public static JudgeReward of(Reward judge) {
        Check.that(
                judge instanceof JudgeReward,
                "judge",
                judge.getClass().getSimpleName(),
                "must be a reward of the type judge");
        return (JudgeReward) judge;
    }

    /** Returns NaN scores with the same failure message for all completions. */
    public static Scores failed(int completions, String failure) {
        double[] none = new double[completions];
        Arrays.fill(none, Double.NaN);
        return new Scores(none, new double[completions][0], Collections.nCopies(completions, new Remark("", failure)));
    }
}
