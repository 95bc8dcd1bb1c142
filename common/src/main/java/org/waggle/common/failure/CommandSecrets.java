package org.waggle.common.failure;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the secrets in a program's arguments: the values of {@code --NAME value}, {@code NAME=value} and {@code NAME:
 * value} whose name is {@linkplain Secrets#isSecretName that of a secret}. An argument may be a script or JSON, in
 * which the end of a value is unknown, so all that follows the name counts.
 */
public final class CommandSecrets {
    private static final Pattern NAMED = Pattern.compile("(?<![\\w-])(?:(-[\\w-]{1,80}+)[\"']?[,\\s]++(?![\"']?--)"
            + "|([\\w-]{1,80}+)[\"']?[:=] *+)(?![\"']?(?:Bearer )?\\$\\{?[A-Z_])(?=\\S)");

    private static final Pattern FLAG = Pattern.compile("-[\\w-]+");
    private static final Pattern CAMEL_CASE = Pattern.compile("(?<=[a-z])(?=[A-Z])");

    /** A recipe's command as overrides and messages quote it, up to its closing bracket. */
    private static final Pattern LISTED =
            Pattern.compile("(command[\"']?[:=] *\\[)((?:" + Secrets.QUOTED + "|[^\\]])++)");

    private CommandSecrets() {}

    /** Returns the secret with which each word of a command ends; an empty text for a word without one. */
    public static List<String> of(List<String> command) {
        return IntStream.range(0, command.size())
                .mapToObj(i -> {
                    String word = command.get(i);
                    String flag = i > 0 && FLAG.matcher(command.get(i - 1)).matches() ? command.get(i - 1) + " " : "";
                    return secretEnd(flag + word);
                })
                .toList();
    }

    /** Returns the words of a command with their secrets masked. */
    public static List<String> redact(List<String> command) {
        List<String> secrets = of(command);
        return IntStream.range(0, command.size())
                .mapToObj(i -> masked(command.get(i), secrets.get(i)))
                .toList();
    }

    /** Masks each {@code command: […]} in a text, from its first secret on. */
    static String redactListed(String text) {
        return LISTED.matcher(text)
                .replaceAll(list -> Matcher.quoteReplacement(masked(list.group(), secretEnd(list.group(2)))));
    }

    private static String secretEnd(String text) {
        Matcher named = NAMED.matcher(text);
        while (named.find()) {
            String name = named.group(1) == null ? named.group(2) : named.group(1);
            if (Secrets.isSecretName(CAMEL_CASE.matcher(name).replaceAll("-"))) {
                return text.substring(named.end());
            }
        }
        return "";
    }

    private static String masked(String text, String secret) {
        return secret.isEmpty() ? text : text.substring(0, text.length() - secret.length()) + Secrets.MASK;
    }
}
