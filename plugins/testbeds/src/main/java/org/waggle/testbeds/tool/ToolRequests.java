package org.waggle.testbeds.tool;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;
import org.waggle.testbeds.tool.Tool.Wanted;

/**
 * Requests such as {@code turn the hall light on and count 5 minutes}, to be answered with JSON calls to eight tools.
 * The split is by call, so held-out requests use combinations of tool and arguments that never appear in training.
 */
@Doc("Synthetic requests that require JSON calls to eight tools, for the tool-calls reward.")
public record ToolRequests(
        @Default("2") @Doc("Maximum calls per request, from 1 to 8. The count is sampled uniformly.")
        int calls,

        @Default(
                "\"You have these tools:\\n{tools}\\nReply with a line of JSON for each call that the request needs, such as {\\\"name\\\": \\\"timer\\\", \\\"parameters\\\": {\\\"minutes\\\": 5}}, all between <tool_call> and </tool_call>.\\nRequest: {request}\"")
        @Doc("Prompt template with the placeholders {request} and {tools} (the tool list).")
        String prompt,

        @Default("0") @Doc("Label noise for SFT: probability that a completion answers another request, in [0, 1].")
        double demonstrationNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of calls to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    public ToolRequests {
        Check.that(calls >= 1 && calls <= 8, "calls", calls, "must be from 1 to 8");
        PromptTemplate.check(prompt, "request");
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    @Override
    public String draws() {
        return "tool-calls";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        List<Wanted> wanted = new ArrayList<>();
        for (long left = seed.at("calls").below(calls); left >= 0; left--) {
            wanted.add(question(seed.at("call").at(left), split, draw -> Optional.of(Tool.sample(draw))));
        }
        String request = wanted.stream().map(Wanted::words).collect(Collectors.joining(" and "));
        String answer = wanted.stream().map(Wanted::toString).collect(Collectors.joining("\n"));
        return new Problem(
                request,
                new PromptTemplate(prompt).filled(Map.of("tools", Tool.list(), "request", request)),
                "<%1$s>%2$s</%1$s>".formatted(SyntheticCall.TAG, answer),
                Map.of());
    }
}
