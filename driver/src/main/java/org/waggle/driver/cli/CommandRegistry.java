package org.waggle.driver.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The subcommands of {@code waggle}, in the order of {@code --help}. */
public final class CommandRegistry {
    private record Entry(CommandLine command, CommandPlugin plugin) {}

    private final List<Entry> entries;
    private final CommandPlugin plugin;

    private CommandRegistry(List<Entry> entries, CommandPlugin plugin) {
        this.entries = entries;
        this.plugin = plugin;
    }

    /**
     * Adds the built-in commands to {@code root}, and those that the thread's context class loader finds.
     *
     * @throws RunException if a plugin cannot be loaded, or one of its commands is invalid
     */
    static void addAllTo(CommandLine root) {
        List<Entry> entries = new ArrayList<>();
        for (CommandPlugin plugin : plugins()) {
            guard(plugin, () -> plugin.register(new CommandRegistry(entries, plugin)));
        }
        for (Entry entry : entries) {
            guard(entry.plugin(), () -> root.addSubcommand(entry.command()));
        }
    }

    private static List<CommandPlugin> plugins() {
        List<CommandPlugin> plugins = new ArrayList<>(List.of(new BuiltinCommands()));
        try {
            ServiceLoader.load(CommandPlugin.class).forEach(plugins::add);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw cannotLoad("a plugin", e);
        }
        return plugins;
    }

    private static void guard(CommandPlugin plugin, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | LinkageError e) {
            throw cannotLoad(plugin.getClass().getName(), e);
        }
    }

    private static RunException cannotLoad(String plugin, Throwable failure) {
        String reason = failure instanceof RunException ? failure.getMessage() : OneLine.of(failure);
        String cause = failure.getCause() == null ? "" : ": " + OneLine.of(failure.getCause());
        return new RunException(
                FailureKind.INPUT,
                "Cannot load the commands of %s: %s%s (fix or remove its jar)".formatted(plugin, reason, cause),
                failure);
    }

    /**
     * Adds a command at the end of the list.
     *
     * @param command a {@link Runnable}, or a {@link Callable} that returns the exit code, named by picocli's
     *     {@code Command} annotation. It reports user errors as {@link RunException}.
     * @throws RunException if it is invalid, or its name or an alias is taken
     */
    public CommandRegistry add(Object command) {
        return insert(entries.size(), command);
    }

    /** As {@link #add}, but lists the command right after the one named {@code previous}, which must exist. */
    public CommandRegistry addAfter(String previous, Object command) {
        return insert(entries.indexOf(require(previous)) + 1, command);
    }

    /** Adds the options of a picocli mixin to the command named {@code command}, which must exist. */
    public CommandRegistry addOptions(String command, Object mixin) {
        require(command).command().addMixin(mixin.getClass().getName(), mixin);
        return this;
    }

    private CommandRegistry insert(int index, Object command) {
        CommandLine line = new CommandLine(command);
        String type = command.getClass().getName();
        if (line.getCommandName().equals(CommandSpec.DEFAULT_COMMAND_NAME)) {
            throw RunException.input("%s has no name in a @Command annotation", type);
        }
        if (!(command instanceof Runnable || command instanceof Callable)
                && line.getSubcommands().isEmpty()) {
            throw RunException.input("%s is neither Runnable nor Callable", type);
        }
        for (String name : line.getCommandSpec().names()) {
            find(name).ifPresent(taken -> {
                throw RunException.input(
                        "the name %s is taken by a command of %s",
                        name, taken.plugin().getClass().getName());
            });
        }
        entries.add(index, new Entry(line, plugin));
        return this;
    }

    private Entry require(String name) {
        return find(name).orElseThrow(() -> RunException.input("there is no command %s", name));
    }

    private Optional<Entry> find(String name) {
        return entries.stream()
                .filter(entry -> entry.command().getCommandSpec().names().contains(name))
                .findFirst();
    }
}
