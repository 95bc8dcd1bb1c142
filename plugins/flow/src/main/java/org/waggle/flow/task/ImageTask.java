package org.waggle.flow.task;

import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Task;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.flow.image.Image;
import org.waggle.flow.image.ImageSources;

/** A task whose problems carry an image or a point, in any form that {@link ImageSources} reads. */
interface ImageTask extends Task {
    static Problem problem(String id, String prompt, String image) {
        return new Problem(id, prompt, "", Map.of(RowTask.COMPLETION, image));
    }

    @Override
    default String demonstration(Problem problem, Seed seed) {
        return problem.extra().getOrDefault(RowTask.COMPLETION, "");
    }

    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Image.PNG);
    }
}
