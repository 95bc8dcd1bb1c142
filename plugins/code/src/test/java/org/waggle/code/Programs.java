package org.waggle.code;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.waggle.code.CodeReward.Credit;
import org.waggle.code.CodeReward.Grading;
import org.waggle.code.sandbox.Sandbox;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Json;
import org.waggle.executor.Examples;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Sandboxes, problems and scores for the tests. */
final class Programs {
    static final Sandbox SANDBOX = sandbox(10, "", "");
    static final Sandbox IMPATIENT = sandbox(1, "", "");
    static final CodeReward REWARD = reward(Credit.ALL, SANDBOX);
    static final Problem ADDITION = problem(
            "test_list",
            List.of(
                    "assert add(1, 2) == 3",
                    "assert add(2, 2) == 4",
                    "assert add(0, 0) == 0",
                    "assert add(5, 1) == 6"));
    static final String ADD = "def add(a, b):\n    return a + b\n";

    private Programs() {}

    static Sandbox sandbox(int seconds, String executable, String url, String... packages) {
        return new Sandbox(seconds, 256, 1, List.of(packages), 2, executable, url, Map.of());
    }

    /** Returns a sandbox whose interpreter is a shell script. */
    static Sandbox launchedBy(Path folder, String script, String... packages) throws IOException {
        Path file = Files.writeString(folder.resolve("python"), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return sandbox(600, file.toString(), "", packages);
    }

    static CodeReward reward(Credit credit, Sandbox sandbox) {
        return new CodeReward(credit, true, sandbox, UnfinishedReasoning.ZERO, Grading.BENCHMARK, false);
    }

    static Problem problem(String column, Object value) {
        return problem("Solve it.", Map.of(column, value), "");
    }

    static Problem problem(String prompt, Map<String, ?> columns, String answer) {
        return new Problem("p", prompt, answer, Map.of(ReservedExtra.COLUMNS, Json.line(columns)));
    }

    static Scores scores(CodeReward reward, Problem problem, String... replies) {
        return reward.score(Examples.group(problem, replies), Examples.CONTEXT);
    }

    /** Returns why a reply scores 0, or an empty string if it scores 1. */
    static String failure(Problem problem, String reply) {
        Scores scores = scores(REWARD, problem, reply);
        Remark remark = scores.remarks().get(0);
        assertThat(scores.values())
                .as("%s", remark)
                .containsExactly(remark.words().isEmpty() ? 1 : 0);
        return remark.words();
    }
}
