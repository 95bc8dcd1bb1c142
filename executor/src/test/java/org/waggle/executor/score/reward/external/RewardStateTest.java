package org.waggle.executor.score.reward.external;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Problem;
import org.waggle.executor.Examples;

class RewardStateTest {
    private static final String METRIC = "differs_from_trl/reward_state/reward/";

    @TempDir
    private Path folder;

    /** Returns the variables that are reported in three calls. */
    private Set<String> reported(String source) throws IOException {
        TrlReward reward = new TrlReward(
                Files.writeString(folder.resolve("mine.py"), source).toString(),
                "reward",
                "",
                60,
                TrlReward.Messages.TEXT,
                TrlReward.Location.EXECUTORS);
        Problem problem = new Problem("p", "1+1=", "2", Map.of());
        Set<String> names = new TreeSet<>();
        for (String text : new String[] {"a", "bb", "ccc"}) {
            reward.score(Examples.group(problem, text), Examples.CONTEXT)
                    .remarks()
                    .get(0)
                    .metrics()
                    .keySet()
                    .forEach(metric -> names.add(metric.replace(METRIC, "")));
        }
        return names;
    }

    @Test
    void listsCountersAndRecordsAreNamedAlsoInHelpersAndObjects() throws IOException {
        assertThat(reported("""
            import collections
            lengths, calls, stats, by_text, unused = [], 0, {"n": 0}, {}, []
            groups = collections.defaultdict(list)

            def count():
                global calls
                calls += 1

            class Scorer:
                def __init__(self):
                    self.history, self.weight = [], 2.0

                async def __call__(self, completions):
                    count()
                    lengths.extend(map(len, completions))
                    stats["n"] += 1
                    by_text[completions[0]] = 1
                    groups["all"].append(1)
                    self.history.append(completions)
                    return [self.weight]

            reward = Scorer()
            """)).containsExactly("by_text", "calls", "groups", "lengths", "self.history", "stats");
    }

    @Test
    void cachesAndValuesLoadedOnFirstUseAreNotState() throws IOException {
        assertThat(reported("""
            import functools, re
            model, is_loaded, words, memo, tried, patterns = None, False, [], {}, {}, {}
            holder, missing = {"model": None}, float("nan")

            @functools.lru_cache
            def length(text):
                return len(text)

            def reward(completions):
                global model, is_loaded
                text = completions[0]
                if model is None:
                    model, is_loaded, holder["model"] = {"weights": [1, 2]}, True, object()
                if not words:
                    words.extend(["a", "b"])
                if text not in memo:
                    memo[text] = length(text)
                patterns.setdefault(text, re.compile(text))
                return [remembered(text) or missing]

            def remembered(text):
                try:
                    return tried[text]
                except KeyError:
                    tried[text] = 1
                    return 1
            """)).isEmpty();
    }
}
