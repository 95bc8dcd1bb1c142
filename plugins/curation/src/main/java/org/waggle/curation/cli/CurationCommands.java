package org.waggle.curation.cli;

import org.waggle.driver.cli.CommandPlugin;
import org.waggle.driver.cli.CommandRegistry;

/** Registers this plugin's command and options. */
public final class CurationCommands implements CommandPlugin {
    @Override
    public void register(CommandRegistry commands) {
        commands.addAfter("reward", new CurateCommand()).addOptions("evaluate", new WeaknessOptions());
    }
}
