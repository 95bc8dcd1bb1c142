package org.waggle.executor.score.reward.judge;

import java.util.List;
import org.waggle.common.data.SamplingSettings;

/** Adds the images of the judged problem to every request, including those for rubrics and critiques. */
record ImageGenerator(TextGenerator model, List<byte[]> images) implements TextGenerator {
    @Override
    public List<List<GenerationResponse>> responses(List<GenerationRequest> requests, SamplingSettings settings) {
        return model.responses(
                requests.stream()
                        .map(request ->
                                new GenerationRequest(request.text(), request.replies(), request.seed(), images))
                        .toList(),
                settings);
    }

    @Override
    public boolean showsImages() {
        return true;
    }

    @Override
    public String redacted(String text) {
        return model.redacted(text);
    }
}
