package org.waggle.research.judge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Group;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Component.Activity;
import org.waggle.executor.score.reward.judge.TextGenerator;

/**
 * A response of an LLM judge as a training example. Rewards store them in {@code extra['critiques']} of the rollouts
 * table, as a JSON array of objects with these fields. If the judge saw the images of the row's {@code chat}, they also
 * have {@code "images": true}.
 *
 * @param prompt the judge's prompt, without any hint
 * @param completion its response
 * @param correct whether the response agrees with the label or the consensus
 * @param hinted whether it was sampled with the correct verdict in the prompt
 * @param kept whether it is selected for SFT
 */
record Critique(String prompt, String completion, boolean correct, boolean hinted, boolean kept) {
    static final Activity KEPT = new Activity(
            "critiques/kept",
            1,
            "judge-sft needs responses with the correct verdict and in the format of the judge's key reasoning; see extra['critiques'] in the rollouts");

    private static final String COLUMN = "critiques";

    /** Returns a correct response that is selected for SFT. */
    static Critique selected(String prompt, String completion) {
        return new Critique(prompt, completion, true, false, true);
    }

    /**
     * Returns the critiques as a JSON entry for the rollouts table's {@code extra}, with the generator's secrets
     * redacted from the responses.
     */
    static Map<String, String> column(List<Critique> critiques, TextGenerator generator) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        critiques.forEach(critique -> json.addObject()
                .put("prompt", critique.prompt)
                .put("completion", generator.redacted(critique.completion))
                .put("correct", critique.correct)
                .put("hinted", critique.hinted)
                .put("kept", critique.kept));
        if (generator.showsImages()) {
            json.forEach(critique -> ((ObjectNode) critique).put("images", true));
        }
        return Map.of(COLUMN, json.toString());
    }

    /**
     * Gives all of a group's completions the same score. The first completion's remark stores the critiques and the
     * number kept.
     */
    static Scores ofGroup(Group group, double score, String words, List<Critique> critiques, TextGenerator generator) {
        double[] values = new double[group.size()];
        Arrays.fill(values, score);
        List<Remark> remarks = new ArrayList<>(Collections.nCopies(group.size(), new Remark(words, "")));
        double kept = (double) critiques.stream().filter(Critique::kept).count();
        remarks.set(
                0,
                new Remark(
                        words,
                        "",
                        true,
                        critiques.isEmpty() ? Map.of() : column(critiques, generator),
                        Map.of(KEPT.metric(), List.of(kept))));
        return new Scores(values, new double[group.size()][0], remarks);
    }
}
