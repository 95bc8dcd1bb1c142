package org.waggle.flow.reward;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.flow.image.Image;

/** A reward that scores decoded outputs. */
public interface ImageReward extends Reward {
    /** Returns a finite score for each image. */
    double[] score(Problem problem, List<Image> images, Seed seed);

    @Override
    default Scores score(Group group, StepContext context) {
        return Scores.of(score(
                group.problem(), group.completions().stream().map(Image::of).toList(), context.seed()));
    }

    @Override
    default boolean supports(String mediaType) {
        return mediaType.equals(Image.PNG);
    }

    @Override
    default Kind kind() {
        return Kind.RULE_SCORE;
    }

    @Override
    default Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    default boolean judgesAlone() {
        return true;
    }
}
