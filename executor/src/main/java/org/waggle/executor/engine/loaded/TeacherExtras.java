package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.List;
import java.util.Map;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.runtime.Tensors;

/**
 * Hands a teacher's final hidden states and LM head to a policy's pass, as entries of the script's {@code extras}. They
 * stay on the last device of both.
 */
final class TeacherExtras {
    private TeacherExtras() {}

    /** Runs a batch's teacher on it, and returns what {@code teacher_in} of divergence.py reads; empty without one. */
    static Map<String, PtNDArray> of(TokenBatch batch, PtNDManager scope) {
        return batch.teacher().map(teacher -> of(teacher, batch, scope)).orElse(Map.of());
    }

    private static Map<String, PtNDArray> of(Teacher teacher, TokenBatch batch, PtNDManager scope) {
        List<PtNDArray> outputs = ((TorchPolicy) teacher.model()).teach(batch, scope);
        return Map.of(
                "teacher_states", outputs.get(0),
                "teacher_head", outputs.get(1),
                "teacher_numbers", outputs.get(2),
                "teacher_beta", Tensors.doubles(scope, teacher.beta()));
    }
}
