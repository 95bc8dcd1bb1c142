package org.waggle.driver.cli;

import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Accepts underscores for the dashes in an option's name, as TRL's command line does. */
final class OptionSpelling {
    private OptionSpelling() {}

    /** Returns the arguments with each option spelled as its command declares it. Values stay as they are. */
    static String[] declared(CommandLine root, String[] arguments) {
        String[] spelled = arguments.clone();
        CommandLine command = root;
        for (int i = 0; i < spelled.length && !spelled[i].equals("--"); i++) {
            command = command.getSubcommands().getOrDefault(spelled[i], command);
            Map<String, OptionSpec> options = command.getCommandSpec().optionsMap();
            String written = spelled[i].split("=", 2)[0];
            String name = options.containsKey(written) ? written : written.replace('_', '-');
            OptionSpec option = options.get(name);
            if (option != null && written.startsWith("-")) {
                spelled[i] = name + spelled[i].substring(written.length());
                i += spelled[i].equals(name) ? option.arity().min() : 0;
            }
        }
        return spelled;
    }
}
