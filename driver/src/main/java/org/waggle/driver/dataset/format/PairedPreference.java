package org.waggle.driver.dataset.format;

import java.util.Set;
import org.waggle.executor.task.RowTask;

/** TRL's preference type: {@code chosen} and {@code rejected}, with a prompt column or with the prompt inside both. */
record PairedPreference() implements DatasetFormat {
    @Override
    public String name() {
        return "preference";
    }

    @Override
    public void assign(Roles roles) {
        roles.assign(RowTask.CHOSEN, "chosen", "chosen_response", "response_chosen");
        roles.assign(RowTask.REJECTED, "rejected", "rejected_response", "response_rejected");
        if (roles.has(RowTask.CHOSEN) != roles.has(RowTask.REJECTED)) {
            roles.columns().keySet().removeAll(Set.of(RowTask.CHOSEN, RowTask.REJECTED));
        } else if (roles.sample(RowTask.CHOSEN).isContainerNode()) {
            roles.assign(RowTask.TOOLS, "tools");
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.CHOSEN);
    }
}
