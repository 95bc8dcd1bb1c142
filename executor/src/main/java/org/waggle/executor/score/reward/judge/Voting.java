package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.executor.learn.gradient.ReasoningSteps;

/**
 * Collects an LLM judge's votes on a group, and averages them.
 *
 * @param judge its settings
 * @param generator its model
 */
record Voting(JudgeReward judge, TextGenerator generator) {
    /**
     * Returns the scores of a group's completions.
     *
     * @param filter receives all votes on the same completions, and returns those that count
     */
    Scores scores(Group group, Seed seed, UnaryOperator<List<Vote>> filter) {
        if (group.size() == 0) {
            return Scores.of();
        }
        GenerationResponse rubric = rubric(group.problem(), seed);
        if (rubric.finalText().isEmpty() && !rubric.flaw().isEmpty()) {
            return redacted(JudgeReward.failed(group.size(), rubric.flaw()));
        }
        StepPrefixes shown = StepPrefixes.of(group, new ReasoningSteps(judge.separator()));
        Tally tally = new Tally(shown.texts().size(), judge.votes());
        for (List<Vote> votes : votes(shown, rubric.finalText(), seed)) {
            filter.apply(votes).forEach(vote -> tally.add(vote.ballot(), vote.reply(), vote.line()));
        }
        return redacted(shown.perCompletion(tally.scores(rubric.finalText())));
    }

    /**
     * Generates a problem's rubric if the judge uses criteria. Only the problem's seed is used, so the rubric does not
     * depend on which completions are judged.
     */
    private GenerationResponse rubric(Problem problem, Seed seed) {
        return judge.criteria()
                ? generator.response(
                        judge.text().forCriteria(problem), seed.at("criteria"), judge.settings(judge.votes()))
                : new GenerationResponse("", "");
    }

    /** Samples the judge's votes: [texts][votes], or [1][votes] if the judge compares all completions in one prompt. */
    private List<List<Vote>> votes(StepPrefixes shown, String rubric, Seed seed) {
        Group group = shown.group();
        VerdictLine line = new VerdictLine(judge.verdict(), judge.compares() ? group.size() : 1);
        List<Ballot> ballots =
                judge.compares() ? Ballot.together(group, judge.votes(), seed) : shown.ballots(judge.votes(), seed);
        List<GenerationRequest> requests = new ArrayList<>();
        for (Ballot ballot : ballots) {
            List<String> texts =
                    ballot.places().stream().map(shown.texts()::get).toList();
            String prompt = judge.text().of(group.problem(), texts, rubric, line);
            requests.add(new GenerationRequest(prompt, ballot.votes(), ballot.seed()));
        }
        List<List<GenerationResponse>> responses = generator.responses(requests, judge.settings(judge.votes()));
        List<List<Vote>> votes = IntStream.range(0, ballots.size())
                .mapToObj(i -> responses.get(i).stream()
                        .map(response ->
                                new Vote(ballots.get(i), requests.get(i).text(), response, line))
                        .toList())
                .toList();
        return judge.compares() ? List.of(votes.stream().flatMap(List::stream).toList()) : votes;
    }

    private Scores redacted(Scores scores) {
        List<Remark> remarks = scores.remarks().stream()
                .map(remark -> new Remark(generator.redacted(remark.words()), generator.redacted(remark.failure())))
                .toList();
        return new Scores(scores.values(), scores.steps(), remarks);
    }
}
