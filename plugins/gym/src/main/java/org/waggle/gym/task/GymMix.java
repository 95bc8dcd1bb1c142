package org.waggle.gym.task;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** A mix of tasks, with their sampling weights and difficulty settings. */
public sealed interface GymMix extends Component {
    /** Returns the entries of the mix by name. */
    Map<String, GymShare> shares();

    @Doc("A uniform mix of all nine tasks with the SAPO paper's settings.")
    record Paper() implements GymMix {
        @Override
        public Map<String, GymShare> shares() {
            return new PaperOf(Arrays.asList(GymKind.values())).shares();
        }
    }

    @Doc("A uniform mix of selected tasks with the SAPO paper's settings.")
    record PaperOf(@Doc("Tasks to include.") List<GymKind> tasks) implements GymMix {
        /** Checks that the list is non-empty and has no duplicates. */
        public PaperOf {
            Check.that(!tasks.isEmpty(), "tasks", tasks, "must have at least one task");
            Check.that(EnumSet.copyOf(tasks).size() == tasks.size(), "tasks", tasks, "must have each task once");
            tasks = List.copyOf(tasks);
        }

        @Override
        public Map<String, GymShare> shares() {
            Map<String, GymShare> shares = new TreeMap<>();
            tasks.forEach(kind -> shares.put(kind.task(), new GymShare(1, kind.paper())));
            return shares;
        }
    }

    @Doc("A weighted mix of tasks with custom settings. A task may appear more than once.")
    record Weighted(
            @Doc("Entries of the mix by name. Each problem has its entry's name in the kind column.")
            Map<String, GymShare> parts)
            implements GymMix {
        /** Checks that at least one weight is positive. */
        public Weighted {
            Check.that(
                    parts.values().stream().anyMatch(share -> share.weight() > 0),
                    "parts",
                    parts.keySet(),
                    "must have one with a weight > 0");
            parts = Collections.unmodifiableMap(new TreeMap<>(parts));
        }

        @Override
        public Map<String, GymShare> shares() {
            return parts;
        }
    }
}
