package org.waggle.executor.score.reward.judge;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.model.policy.GpuShare;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.CollectedRollout;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.SharedModels;

/**
 * Generates with a model loaded in this process. All prompts are decoded together, with continuous batching.
 *
 * @param slots the user's number of sequences decoded at once, or {@link SlotPlanner#AUTO}
 */
record LocalGenerator(JudgeModel model, int slots) implements TextGenerator {

    @Override
    public List<List<GenerationResponse>> responses(List<GenerationRequest> requests, SamplingSettings settings) {
        return model.use(policy -> responses(policy, requests, settings));
    }

    private List<List<GenerationResponse>> responses(
            OpenPolicy policy, List<GenerationRequest> questions, SamplingSettings settings) {
        List<List<GenerationResponse>> responses = new ArrayList<>();
        List<Sampler.Request> requests = new ArrayList<>();
        List<Integer> indices = new ArrayList<>();
        int positions = policy.spec().text().maxPositions();
        for (GenerationRequest request : questions) {
            Problem problem = problem(policy, request);
            int[] tokens = policy.prompts().tokens(problem);
            if (tokens.length + settings.maxTokens() > positions) {
                String flaw = ("Cannot run the LLM judge: the prompt (%d tokens) plus sampling.max-tokens (%d)"
                                + " exceeds its context length (%d); lower sampling.max-tokens")
                        .formatted(tokens.length, settings.maxTokens(), positions);
                responses.add(Collections.nCopies(request.replies(), new GenerationResponse("", flaw)));
                continue;
            }
            indices.add(responses.size());
            responses.add(List.of());
            requests.add(new Sampler.Request(problem, tokens, 0, request.replies(), request.seed(), 0));
        }
        GpuShare share = SharedModels.ofProcess().host().share(policy.spec(), model.precision());
        SlotPlanner planner = SlotPlanner.of(slots, SlotPlanner.Workload.TEXTS, model.precision(), share);
        List<List<Completion>> completions =
                CollectedRollout.of(policy, requests, settings, planner, session -> session);
        for (int i = 0; i < completions.size(); i++) {
            responses.set(
                    indices.get(i),
                    completions.get(i).stream()
                            .map(completion -> GenerationResponse.of(
                                    completion.text(), completion.stop() == StopReason.LENGTH, settings.maxTokens()))
                            .toList());
        }
        return responses;
    }

    /** The text quotes a prompt and completions, in which a placeholder must not count as another image. */
    private static Problem problem(OpenPolicy policy, GenerationRequest request) {
        String text = request.images().isEmpty()
                ? request.text()
                : new PromptInspection(policy.prompts()).withoutImageTokens(request.text());
        return ProblemImages.with(new Problem("question", text, "", Map.of()), request.images());
    }
}
