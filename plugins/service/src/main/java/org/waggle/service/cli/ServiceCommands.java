package org.waggle.service.cli;

import org.waggle.driver.cli.CommandPlugin;
import org.waggle.driver.cli.CommandRegistry;

/** Registers this plugin's commands and options. */
public final class ServiceCommands implements CommandPlugin {
    @Override
    public void register(CommandRegistry commands) {
        commands.addAfter("scheduled", new ServeCommand())
                .addAfter("serve", new RunsCommand())
                .addOptions("train", RemoteOptions.ofTrain())
                .addOptions("runs", RemoteOptions.ofRuns());
    }
}
