package org.waggle.driver.table;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.data.Group;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.ForcedText;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.score.SamplerRunner;

/** Generates the completions of each row with a sampler of the user's choice. */
record RowSearch(Requests requests, SamplerRunner runner) implements RowsWithColumns.Work {
    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        Map<Integer, Sampler> byLastToken = new HashMap<>();
        LimitKind limit = requests.draws().limit();
        Function<Request, Sampler> own = request -> byLastToken.computeIfAbsent(
                request.prompt().length == 0 ? -1 : request.prompt()[request.prompt().length - 1],
                token -> runner.sampler().fittedTo(new ForcedText(policy.prompts()), request.problem()));
        Function<Request, Sampler> fitted = request -> limit.fitted(own.apply(request), policy.spec(), request);
        return requests.sampled(
                policy,
                rows,
                request -> {
                    validateRewards(request);
                    return limit.needed(fitted.apply(request));
                },
                valid -> runner.run(policy, valid, fitted, slots).stream()
                        .map(Group::completions)
                        .toList(),
                Result::ofText);
    }

    @Override
    public Object components() {
        return runner.parts();
    }

    /** Returns the name of a reward that requires the ground truth, if there is one. */
    static Optional<String> needingAnswer(RequiredColumns required) {
        return rewards(required).entrySet().stream()
                .filter(reward -> reward.getValue().neededColumns(Set.of()).equals(Set.of(RowTask.ANSWER)))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Map<String, Reward> rewards(RequiredColumns required) {
        return required.consumers().train().rewards();
    }

    /** Checks that the rewards can score a request's row. If a reward failed later, one bad row would abort the job. */
    private void validateRewards(Request request) throws BadRow {
        Optional<String> needing =
                request.problem().answer().isBlank() ? needingAnswer(requests.required()) : Optional.empty();
        if (needing.isPresent()) {
            throw new BadRow("no reference answer (the reward %s needs it)", needing.get());
        }
        rewards(requests.required()).values().forEach(reward -> reward.validate(request.problem()));
    }
}
