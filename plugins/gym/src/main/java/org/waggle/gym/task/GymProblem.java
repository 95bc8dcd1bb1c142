package org.waggle.gym.task;

import java.util.Map;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;

/** Converts generated questions to problems. */
final class GymProblem {
    /** Column with the scorers' metadata, as JSON. */
    static final String METADATA = "metadata";

    /** Column with reasoning-gym's name of the task. */
    static final String TASK = "task";

    /** Column with the name of the mix entry. */
    static final String KIND = "kind";

    private static final Seed NAMES = new Seed(0).at("reasoning-gym").at("names");

    private GymProblem() {}

    /** Creates a plain-text problem from one wording of a question. */
    static Problem of(GymQuestion question, String wording) {
        return of(
                question, wording, Chat.NONE, question.answer(), question.kind().task());
    }

    /** Creates a problem from one wording of a question. Its id hashes both, so each id has a single prompt. */
    static Problem of(GymQuestion question, String wording, Chat chat, String answer, String kind) {
        String task = question.kind().task();
        String name = Long.toHexString(NAMES.at(question.key()).at(wording).bits());
        return new Problem(
                task + "-" + name,
                wording,
                chat,
                answer,
                Map.of(METADATA, question.metadataJson(), TASK, task, KIND, kind));
    }
}
