package org.waggle.gym.task;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("One entry in a mix of reasoning-gym tasks.")
public record GymShare(
        @Default("1") @Doc("Relative sampling weight, >= 0.")
        double weight,

        @Doc("The task and its settings.") GymGenerator generator)
        implements Serializable {
    public GymShare {
        Check.that(weight >= 0, "weight", weight, "must be >= 0");
    }
}
