package org.waggle.driver.dataset.format;

import java.util.Set;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.RowTask;

/**
 * TRL's preference type: {@code chosen} and {@code rejected}, with a prompt column or with the prompt inside both. In
 * ms-swift's rows, {@code rejected_response} is the alternative to the completion or to the conversation's last turn.
 */
record PairedPreference() implements DatasetFormat {
    private static final String REJECTED_RESPONSE = "rejected_response";

    @Override
    public String name() {
        return "preference";
    }

    @Override
    public void assign(Roles roles) {
        roles.assign(RowTask.CHOSEN, "chosen", "chosen_response", "response_chosen");
        roles.assign(RowTask.REJECTED, "rejected", REJECTED_RESPONSE, "response_rejected");
        if (roles.isIn(RowTask.REJECTED, REJECTED_RESPONSE) && !Stepwise.areSteps(roles.sample(RowTask.REJECTED))) {
            Stream.of(RowTask.COMPLETION, RowTask.MESSAGES)
                    .filter(roles::has)
                    .forEach(role -> roles.columns().putIfAbsent(RowTask.CHOSEN, roles.column(role)));
        }
        if (roles.has(RowTask.CHOSEN) != roles.has(RowTask.REJECTED)) {
            roles.columns().keySet().removeAll(Set.of(RowTask.CHOSEN, RowTask.REJECTED));
        } else if (roles.sample(RowTask.CHOSEN).isContainerNode()) {
            roles.assign(RowTask.TOOLS, "tools");
        }
        if (matches(roles)) {
            Stream.of(RowTask.PROBABILITY, RowTask.MARGIN).forEach(role -> roles.assign(role, role));
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.CHOSEN);
    }
}
