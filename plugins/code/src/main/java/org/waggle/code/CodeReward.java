package org.waggle.code;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.waggle.code.sandbox.Request.AfterFailure;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Runner;
import org.waggle.code.sandbox.Sandbox;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.ColumnReader;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Storage;
import org.waggle.executor.call.guard.Background;

/**
 * Scores a completion by running its program against the problem's tests. A program that fails scores less than 1, with
 * the reason as its remark. Invalid tests and faults of the sandbox are failures of the reward.
 */
@Doc(
        "Runs the completion's Python program in a sandbox, against the row's assertions (as in MBPP and HumanEval), function calls, or standard inputs and outputs.")
public record CodeReward(
        @Default("all")
        @Doc("The score: all gives 1 if every test passes and otherwise 0; share gives the share of tests that pass.")
        Credit credit,

        @Default("true")
        @Doc(
                "Whether to run each row's tests while the data are read, and drop the row if they are invalid or its reference solution fails.")
        boolean checkReferences,

        @Default("{}") @Doc("Where programs run, their limits and the packages that they may import.")
        Sandbox sandbox,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning,

        @Default("benchmark")
        @Doc(
                "benchmark grades as published graders do: it supplies the usual imports, allows deep recursion and an installed numpy and pytest, compares numbers by value, and runs a row's checker and plus_input. strict does none of that.")
        Grading grading,

        @Default("false") @Doc("Whether printed output may differ in letter case, as Yes does from YES.")
        boolean ignoreCase)
        implements Verifier, ColumnReader {
    /** What a program gets for passing some of the tests. */
    public enum Credit {
        /** Nothing. */
        ALL,
        /** Their share of all tests. */
        SHARE
    }

    /** The rules by which programs run and their results are compared. */
    public enum Grading {
        /** Those of LiveCodeBench, verl, EvalPlus and open-r1. */
        BENCHMARK,
        /** A plain interpreter, and output that is equal as text. */
        STRICT
    }

    @Override
    public Scores score(Group group, StepContext context) {
        try {
            return score(group, Tests.of(row(group.problem())));
        } catch (UnusableTests e) {
            throw e.asFailure();
        }
    }

    private Scores score(Group group, Tests tests) {
        Map<String, Future<Result>> distinct = new HashMap<>();
        try {
            List<Future<Result>> started = group.completions().stream()
                    .map(completion -> withholdsCredit(completion)
                            ? noProgram("the completion ends inside its reasoning")
                            : distinct.computeIfAbsent(
                                    tests.program(Reply.of(completion)), program -> start(tests, program)))
                    .toList();
            return started.stream().map(Background::await).map(this::scored).reduce(Scores.of(), Scores::followedBy);
        } finally {
            distinct.values().forEach(run -> run.cancel(false));
        }
    }

    private Future<Result> start(Tests tests, String program) {
        AfterFailure afterFailure = credit == Credit.SHARE ? AfterFailure.CONTINUE : AfterFailure.STOP;
        return program.isBlank()
                ? noProgram("the reply has no code")
                : submit(runner -> tests.run(program, runner, afterFailure));
    }

    private <R> Future<R> submit(Function<Runner, R> work) {
        return sandbox.submit(runner ->
                work.apply(request -> runner.run(request.graded(grading == Grading.BENCHMARK, ignoreCase))));
    }

    private CodeRow row(Problem problem) {
        return new CodeRow(problem, grading);
    }

    private static Future<Result> noProgram(String reason) {
        return CompletableFuture.completedFuture(Result.of(0, 1, "no program: " + reason));
    }

    private Scores scored(Result result) {
        if (!result.fault().isEmpty() || !result.invalidTests().isEmpty()) {
            String failure =
                    result.fault().isEmpty() ? "Invalid tests: " + result.invalidTests() : result.faultMessage();
            return single(Double.NaN, new Remark("", failure));
        }
        double share = result.passed() / result.tests();
        return single(credit == Credit.SHARE ? share : Math.floor(share), new Remark(result.failure(), ""));
    }

    private static Scores single(double score, Remark remark) {
        return new Scores(new double[] {score}, new double[1][0], List.of(remark));
    }

    @Override
    public void validate(Problem problem) {
        try {
            Tests unused = Tests.of(row(problem));
        } catch (UnusableTests e) {
            // This is a reason to drop the row, and none to refuse the dataset.
        }
    }

    @Override
    public Optional<String> reasonToDrop(Problem problem) {
        CodeRow row = row(problem);
        try {
            Tests tests = Tests.of(row);
            return row.unsupported()
                    .or(() -> checkReferences
                            ? Background.await(submit(runner -> new ReferenceRun(row, tests, runner).objection()))
                            : Optional.empty());
        } catch (UnusableTests e) {
            return Optional.of(ReferenceRun.invalid(e.reason()));
        }
    }

    @Override
    public List<String> requiredNames(Problem problem) {
        try {
            return Tests.of(row(problem)).requiredNames();
        } catch (UnusableTests e) {
            // The row will be dropped.
            return List.of();
        }
    }

    @Override
    public boolean inspectsRows() {
        return true;
    }

    @Override
    public boolean appliesTo(Problem problem) {
        return !row(problem).tests().isEmpty();
    }

    /** With strict grading, other rewards score every row. */
    @Override
    public boolean ownsAnswer(Problem problem) {
        CodeRow row = row(problem);
        return grading == Grading.BENCHMARK
                && (row.hasTestsAsAnswer()
                        || (row.hasProgramAsAnswer() && !row.tests().isEmpty()));
    }

    @Override
    public boolean mayRead(String column) {
        return CodeRow.reads(column, grading);
    }

    @Override
    public List<NativeDependency> nativeDependencies(Storage storage) {
        return List.of(sandbox);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean takesSourceColumns() {
        return true;
    }

    /** Keeps the other slots busy while one group waits for a program in an endless loop. */
    @Override
    public int concurrentGroups() {
        return sandbox.slots();
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }
}
