package org.waggle.executor.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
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
import org.waggle.common.data.Remark;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.Later;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.gradient.Steps;
import org.waggle.executor.reward.external.Service;
import org.waggle.executor.reward.judge.ModelReward.Prompting;

/**
 * A language model that is asked about completions and answers in words, of which the last line is the verdict: with
 * {@code n} votes v that can be read, the score is {@code (v₁ + … + vₙ) / n}, in [0, 1].
 *
 * <p>Papers: with {@code compares} and {@code votes} DeepSeek-GRM (arXiv:2504.02495), which sums grades from 1 to 10
 * over votes that see the replies in different orders; with {@code criteria} OpenRubrics (arXiv:2510.07743), where a
 * model writes first what a reply must have. Here nothing is trained for it, and the sum is a mean.
 */
@Doc("What a language model answers in words when it is asked about a completion: yes or no, or a grade.")
public record JudgeReward(
        @Doc(
                "Name of a model of the recipe that an earlier phase trains or none does, a finished run, or a folder in Hugging Face layout; with server, what the server calls it.")
        String model,

        @Doc("What it is to decide, such as: Is the answer right?")
        String question,

        @Default("''")
        @Doc(
                "URL of a server with OpenAI's chat completions API, http(s)://…/chat/completions, with ${NAME} as in headers; '' opens the model where completions are scored.")
        String server,

        @Default("{}")
        @Doc(
                "Headers for the server by name; ${NAME} stands for an environment variable of the executors, such as Authorization: \"Bearer ${JUDGE_KEY}\".")
        Map<String, String> headers,

        @Later
        @Default("{}")
        @Doc(
                "Fields that are added to each request or replace its own, such as reasoning_effort: low; null removes a field.")
        ObjectNode extraBody,

        @Default("600")
        @Doc("Seconds that one request may take; engine.component-timeout-seconds does not apply to an LLM judge.")
        int timeoutSeconds,

        @Default("6")
        @Doc("Further attempts after a transient failure, at least 0; the wait doubles from 0.5 s up to 30 s.")
        int retries,

        @Later @Default("32") @Doc("Most requests that one executor has in flight at the server, from 1 to 1024.")
        int concurrency,

        @Default("yes-no") @Doc("What the last line of its reply holds.")
        VerdictForm verdict,

        @Default("false") @Doc("True to show it all completions of a problem at once, in another order for each vote.")
        boolean compares,

        @Default("false")
        @Doc("True to let it write first, from the problem alone, what a good reply must have, and judge by that.")
        boolean criteria,

        @Later
        @Default("\"\"")
        @Doc(
                "What lies between the steps of a reply, such as a line's end, to ask about each step with those before it; a reply is as good as its worst one. Empty asks about the whole.")
        String separator,

        @Default("1") @Doc("How often it is asked; the score is the mean of the verdicts that can be read.")
        int votes,

        @Default("{temperature: 0.5, max-tokens: 2048}")
        @Doc("How its words are drawn; a single vote takes the likeliest tokens, whatever the temperature.")
        SamplingSettings sampling,

        @Default("true") @Doc("True to show it the reference answer of problems that have one.")
        boolean showsAnswer,

        @Default("''")
        @Doc(
                "All that it is told, with {question}, {prompt}, {answer}, {criteria} and {completion} for what they name and {verdict} for what the last line must hold; '' for the usual text.")
        String prompt,

        @Later
        @Default("''")
        @Doc("How it is asked for criteria, with {prompt} and {question} for what they name; '' for the usual text.")
        String criteriaPrompt,

        @Default("auto")
        @Doc(
                "How a model without server is given that text: chat by its template, plain, or auto: chat if it has a template.")
        Prompting prompting,

        @Default("{}")
        @Doc("Further variables of its chat template by name, each as JSON, such as enable_thinking: \"false\".")
        Map<String, String> variables,

        @Default("bfloat16") @Doc("Type that a model without server computes in.")
        Precision precision,

        @Default("1") @Doc("Threads of a model without server on the processor.")
        int threads)
        implements ModelJudge {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Checks the keys. */
    public JudgeReward {
        Check.that(!model.isBlank(), "model", "''", "must name a model");
        if (!server.isEmpty()) {
            Service.checkAddress("server", server);
            Check.that(
                    server.matches("[^?#]*/chat/completions([?].*)?"),
                    "server",
                    server,
                    "must be the whole address, which ends in /chat/completions");
        }
        headers = new Service(server, headers, timeoutSeconds, retries).headers();
        Check.that(extraBody.isEmpty() || !server.isEmpty(), "extra-body", "a map", "must be empty without a server");
        ChatRequests.check(extraBody);
        Check.that(concurrency >= 1 && concurrency <= 1024, "concurrency", concurrency, "must be from 1 to 1024");
        new JudgePrompt(question, prompt, criteriaPrompt, showsAnswer).check(criteria);
        Check.that(separator.isEmpty() || !compares, "separator", separator, "must be empty where compares is true");
        Check.that(votes >= 1, "votes", votes, "must be >= 1");
        Check.that(
                votes == 1 || compares || sampling.temperature() > 0,
                "votes",
                votes,
                "must be 1 where sampling.temperature is 0: all votes would be the same");
        variables = Collections.unmodifiableMap(new TreeMap<>(variables));
        variables.forEach(JudgeReward::json);
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
    }

    /** A variable of a chat template. */
    static JsonNode json(String name, String json) {
        JsonNode value = JSON.missingNode();
        try {
            value = JSON.readTree(json);
        } catch (JsonProcessingException e) {
            // Told below.
        }
        Check.that(
                !value.isMissingNode(), "variables." + name, json, "must be JSON, such as \"false\" or '\"a text\"'");
        return value;
    }

    @Override
    public Optional<JudgeModel> asked() {
        return server.isEmpty()
                ? Optional.of(new JudgeModel(model, JudgeModel.Answer.WORDS, prompting, variables, precision, threads))
                : Optional.empty();
    }

    @Override
    public Reward asking(UnaryOperator<String> found) {
        if (!server.isEmpty()) {
            return this;
        }
        return new JudgeReward(
                found.apply(model),
                question,
                server,
                headers,
                extraBody,
                timeoutSeconds,
                retries,
                concurrency,
                verdict,
                compares,
                criteria,
                separator,
                votes,
                sampling,
                showsAnswer,
                prompt,
                criteriaPrompt,
                prompting,
                variables,
                precision,
                threads);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    /** Each request has its own timeout and retries, which a limit for the whole group would cut short. */
    @Override
    public Kind kind() {
        return verdict instanceof VerdictForm.YesNo ? Kind.LEARNED_VERDICT : Kind.LEARNED_SCORE;
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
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
        if (group.size() == 0) {
            return Scores.of();
        }
        return asked().map(local -> score(new LocalGenerator(local), group, context))
                .orElseGet(() -> scoreOnServer(group, context));
    }

    private Scores scoreOnServer(Group group, StepContext context) {
        Service service = new Service(server, headers, timeoutSeconds, retries);
        ChatRequests requests = new ChatRequests(model, variables, extraBody);
        Scores scores = score(new ServedGenerator(service, requests, concurrency), group, context);
        // Only now, as masking the responses could change a verdict.
        UnaryOperator<String> redact = text -> Secrets.mask(service.redact(text), requests.secrets());
        List<Remark> remarks = scores.remarks().stream()
                .map(remark -> new Remark(redact.apply(remark.words()), redact.apply(remark.failure())))
                .toList();
        return new Scores(scores.values(), scores.steps(), remarks);
    }

    private Scores score(TextGenerator generator, Group group, StepContext context) {
        JudgePrompt text = text();
        Reply rubric = criteria ? criteria(generator, text, group, context.seed()) : new Reply("", "");
        String wanted = rubric.said();
        if (wanted.isEmpty() && !rubric.flaw().isEmpty()) {
            return Tally.failed(group.size(), rubric);
        }
        VerdictLine line = new VerdictLine(verdict, compares ? group.size() : 1);
        Beginnings shown = Beginnings.of(group, new Steps(separator));
        List<Ballot> ballots =
                compares ? Ballot.together(group, votes, context.seed()) : shown.ballots(votes, context.seed());
        List<Question> questions = new ArrayList<>();
        for (Ballot ballot : ballots) {
            List<String> replies =
                    ballot.places().stream().map(shown.texts()::get).toList();
            questions.add(new Question(text.of(group.problem(), replies, wanted, line), ballot.votes(), ballot.seed()));
        }
        List<List<Reply>> replies = generator.replies(questions, settings());
        Tally tally = new Tally(shown.texts().size(), votes);
        for (int i = 0; i < ballots.size(); i++) {
            Ballot ballot = ballots.get(i);
            replies.get(i).forEach(reply -> tally.add(ballot, reply, line));
        }
        return shown.whole(tally.scores(wanted));
    }

    /** What it is told. */
    JudgePrompt text() {
        return new JudgePrompt(question, prompt, criteriaPrompt, showsAnswer);
    }

    /** Drawn by the problem's seed alone, so that they are the same whichever of its completions are judged. */
    private Reply criteria(TextGenerator generator, JudgePrompt text, Group group, Seed seed) {
        Question question = new Question(text.forCriteria(group.problem()), 1, seed.at("criteria"));
        return generator.replies(List.of(question), settings()).get(0).get(0);
    }

    private SamplingSettings settings() {
        return votes > 1
                ? sampling
                : new SamplingSettings(
                        0,
                        sampling.topK(),
                        sampling.topP(),
                        sampling.minP(),
                        sampling.minTokens(),
                        sampling.maxTokens(),
                        sampling.stop());
    }
}
