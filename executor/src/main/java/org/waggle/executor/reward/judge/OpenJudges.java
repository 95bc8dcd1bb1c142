package org.waggle.executor.reward.judge;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelHost;

/** The judges of this process, opened when they are first asked and kept until it ends. */
final class OpenJudges {
    private static final int HEAD_CHUNK = 4096;
    private static final Map<JudgeModel, OpenJudge> OPEN = new HashMap<>();

    private OpenJudges() {}

    /** Works with a judge. */
    static <R> R use(JudgeModel model, Function<OpenJudge, R> work) {
        OpenJudge judge;
        synchronized (OPEN) {
            judge = OPEN.computeIfAbsent(model, OpenJudges::open);
        }
        return work.apply(judge);
    }

    private static OpenJudge open(JudgeModel judge) {
        ModelHost host = ModelHost.find();
        Model model = judge.read(host.storage());
        ComputeSettings settings = new ComputeSettings(
                host.gpu(), judge.threads(), judge.threads(), HEAD_CHUNK, Activations.KEPT, judge.precision());
        int padding = JudgeModel.config(model.spec()).path("pad_token_id").asInt(-1);
        return new OpenJudge(model.open(settings), padding);
    }
}
