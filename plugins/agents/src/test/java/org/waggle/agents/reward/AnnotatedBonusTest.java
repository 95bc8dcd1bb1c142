package org.waggle.agents.reward;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.agents.Played;
import org.waggle.agents.reward.AnnotatedBonus.Distillation;
import org.waggle.common.spi.CompletionReward;

class AnnotatedBonusTest {
    private final List<String> annotated = new ArrayList<>();

    /** Its annotator likes clicks, and has no verdict on a riddle. */
    private AnnotatedBonus reward(Distillation distillation, int labelsPerPrompt) {
        CompletionReward annotator = (problem, completion) -> {
            annotated.add(completion.text());
            return completion.text().equals("riddle")
                    ? Double.NaN
                    : completion.text().contains("click") ? 1 : 0;
        };
        return new AnnotatedBonus(annotator, "Escape.", 0.5, distillation, 3, labelsPerPrompt, 1e-4, 32);
    }

    @Test
    void aLabelPaysFromTheThirdStepAndDecaysWithTheCubeOfItsCount() {
        AnnotatedBonus reward = reward(Distillation.RETRIEVAL, 3);
        List<String> episode = List.of("click", "wall", "click", "", "click");

        byte[] state = Played.step(reward, new byte[0], 1, episode);
        assertThat(Played.scores(reward, state, episode)).containsOnly(0);
        state = Played.step(reward, state, 2, episode);
        assertThat(Played.scores(reward, state, episode)).containsExactly(1, 0, 1.0 / 8, 0, 1.0 / 27);
        Played.step(reward, state, 3, episode);
        assertThat(annotated).containsExactly("click", "wall");
    }

    @Test
    void theNewestTextsAreLabelledFirstWithinTheBudget() {
        AnnotatedBonus reward = reward(Distillation.RETRIEVAL, 1);

        byte[] state = Played.step(reward, new byte[0], 1, List.of("a", "b"));
        state = Played.step(reward, state, 2, List.of("riddle"));
        state = Played.step(reward, state, 3, List.of("a"));
        state = Played.step(reward, state, 4, List.of("a"));

        assertThat(annotated).containsExactly("a", "riddle", "b");
        assertThat(AnnotatedBonus.State.of(state).labels()).containsOnlyKeys("a", "b");
    }

    @Test
    void onlyTheClassifierRewardsUnlabelledVariants() {
        assertThat(variants(Distillation.RETRIEVAL)).containsExactly(0, 0);
        assertThat(variants(Distillation.CLASSIFICATION)).containsExactly(1, 0);
    }

    private double[] variants(Distillation distillation) {
        AnnotatedBonus reward = reward(distillation, 8);
        List<String> seen = Stream.of("north", "south", "east", "west")
                .flatMap(side -> Stream.of("a click to the " + side, "a wall to the " + side))
                .toList();
        byte[] state = Played.step(reward, Played.step(reward, new byte[0], 1, seen), 2, seen);
        return Played.scores(reward, state, List.of("a click above", "a wall above"));
    }
}
