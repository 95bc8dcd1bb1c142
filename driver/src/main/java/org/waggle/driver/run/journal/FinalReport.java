package org.waggle.driver.run.journal;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.RunVerdict;
import org.waggle.driver.observe.progress.ClosingSummary;
import org.waggle.driver.observe.progress.ClosingSummary.Effort;
import org.waggle.driver.report.Trials;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.train.recovery.ResumeHint;
import org.waggle.driver.train.store.EvaluationTable;

/** Writes the summary that a run ends with. */
public record FinalReport(Recipe recipe, RunFolder folder, List<RunWarning> warnings) {
    /**
     * Returns the closing summary for the model after step {@code result}, saved at a path, with a command that tries
     * it.
     */
    public String summary(Session session, int result, Path model, List<MetricsLine> lines, Effort effort) {
        Split split = session.context().recipe().task().size(Split.HELD_OUT) > 0 ? Split.HELD_OUT : Split.TRAIN;
        Problem example =
                session.context().task().call("problem 0", it -> it.problem(new Seed(recipe.seed()), split, 0));
        List<MetricsLine> all =
                Reports.judged(session.storage(), folder, Reports.withInitial(session.storage(), folder, lines));
        ResumeHint resume = ResumeHint.of(folder, session.context().spark());
        Stream<String> verdict = RunVerdict.at(result, all, new EvaluationTable(session.storage(), folder)).stream()
                .flatMap(found -> Stream.concat(
                        Stream.of("result      " + found.text()),
                        found.harms().stream().map(harm -> "worse       " + harm.text())));
        Stream<String> tuned =
                Trials.read(session.storage(), folder).flatMap(Trials::choice).map("tuned       "::concat).stream();
        Stream<String> advice = new ClosingAdvice(recipe, folder, session.storage(), resume).lines(all);
        return new ClosingSummary(
                        recipe.name(),
                        Storage.shown(folder.root()),
                        Storage.shown(model),
                        all,
                        warnings,
                        Stream.of(verdict, tuned, advice)
                                .flatMap(Function.identity())
                                .toList(),
                        effort,
                        new GenerateArguments(recipe, folder, session.storage())
                                .of(session.models().get(0).spec(), example))
                .marked();
    }
}
