package org.waggle.driver.dataset.format;

import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/** TRL's unpaired preference type (KTO): a completion with a {@code label} that marks it as good or bad. */
record UnpairedPreference() implements DatasetFormat {
    @Override
    public String name() {
        return "unpaired preference";
    }

    @Override
    public void assign(Roles roles) {
        if (roles.has(RowTask.COMPLETION) || roles.has(RowTask.MESSAGES) || roles.has(RowTask.ANSWER)) {
            Schema schema = roles.schema();
            roles.free("label", "kto_tag")
                    .filter(column -> schema.isLabel(column) || schema.isLabel(column + ".0"))
                    .ifPresent(column -> roles.assign(RowTask.LABEL, column.strip()));
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.LABEL);
    }
}
