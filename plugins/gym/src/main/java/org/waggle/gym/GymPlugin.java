package org.waggle.gym;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.gym.reward.ReasoningGym;
import org.waggle.gym.task.Arc1d;
import org.waggle.gym.task.BaseConversion;
import org.waggle.gym.task.BasicArithmetic;
import org.waggle.gym.task.Bf;
import org.waggle.gym.task.BinaryMatrix;
import org.waggle.gym.task.CalendarArithmetic;
import org.waggle.gym.task.DecimalArithmetic;
import org.waggle.gym.task.FractionSimplification;
import org.waggle.gym.task.GymGenerator;
import org.waggle.gym.task.GymMix;
import org.waggle.gym.task.GymTask;
import org.waggle.gym.task.PropositionalLogic;

/** Registers the {@code reasoning-gym} task and reward, and the task's mixes and generators. */
public final class GymPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(Task.class, "reasoning-gym", GymTask.class)
                .add(Reward.class, "reasoning-gym", ReasoningGym.class)
                .add(GymMix.class, "paper", GymMix.Paper.class)
                .add(GymMix.class, "paper-of", GymMix.PaperOf.class)
                .add(GymMix.class, "weighted", GymMix.Weighted.class)
                .add(GymGenerator.class, "arc-1d", Arc1d.class)
                .add(GymGenerator.class, "base-conversion", BaseConversion.class)
                .add(GymGenerator.class, "basic-arithmetic", BasicArithmetic.class)
                .add(GymGenerator.class, "bf", Bf.class)
                .add(GymGenerator.class, "binary-matrix", BinaryMatrix.class)
                .add(GymGenerator.class, "calendar-arithmetic", CalendarArithmetic.class)
                .add(GymGenerator.class, "decimal-arithmetic", DecimalArithmetic.class)
                .add(GymGenerator.class, "fraction-simplification", FractionSimplification.class)
                .add(GymGenerator.class, "propositional-logic", PropositionalLogic.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
