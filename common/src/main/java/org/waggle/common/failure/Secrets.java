package org.waggle.common.failure;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.message.Term;

/**
 * Decides what counts as a secret, and redacts it from text. Messages, reports, the rollouts table and trackers all use
 * these rules. Credentials and queries are removed from URLs; any other secret becomes {@link #MASK}.
 */
public final class Secrets {
    /** The text that replaces a secret. */
    public static final String MASK = "***";

    /**
     * Minimum length of a known secret for it to be masked. Shorter values, such as the 1 of {@code ?v=1}, occur too
     * often in unrelated text.
     */
    private static final int SHORTEST_VALUE = 5;

    /** A shorter value, such as the password postgres, may be data in an ordinary result. */
    private static final int SHORTEST_KEY = 16;

    /** How a result begins if a tool has caught its own exception, as in the Python worker's {@code tools.py}. */
    private static final Pattern ERROR = Pattern.compile(
            "\\s*\\[?(?:(?i:(?:an )?(?:error|exception)|fail(?:ed|ure)?|traceback)|[\\w.]*(?:Error|Exception)"
                    + "|(?:\\w+ ){1,2}(?i:error|exception|failed)(?=:| \\d{3})"
                    + "|\\{\\s*[\"'](?i:errors?)(?=[\"']))\\b"
                    + "(?![\"']?\\s*[:=]\\s*(?i:null|none|false|0|\"\"|''|\\[\\]|\\{\\})\\s*[,})])");

    private static final Pattern NAME =
            Pattern.compile("(?i)(?:.*[-_])?headers|.*(?:authorization|token|password|secret|credentials|key)");

    /** Names that only look secret: a tokenizer's special tokens, the key of a prompt, and ordinary words. */
    private static final Pattern PUBLIC_NAME = Pattern.compile("(?i)(?:eos|bos|pad|unk)[-_]?token|prompt[-_]?key"
            + "|(?:.*[-_])?(?:mon|don|tur|hoc|joc|whis|hot|turn|sub|sort|primary|foreign|answer)key");

    /**
     * Matches the credentials in a URL. Outside HTTP, a user name without a password is not a secret, as in
     * {@code abfss://container@account}.
     */
    private static final Pattern USER_INFO =
            Pattern.compile("(?i)(?<=https?://)[^/?\\s]*@|(?<=://)[^/:@\\s]*+:[^/\\s]*@");

    /** Matches an HTTP or HTTPS URL, without trailing punctuation from the surrounding sentence. */
    private static final Pattern URL = Pattern.compile("(?i)https?://[^\\s\"']*[^\\s\"':,;.)]");

    /** Matches a part of a URL's path that looks generated, as the token of a hosted MCP server or a webhook does. */
    private static final Pattern PATH_TOKEN =
            Pattern.compile("(?<=[^/]/)(?:\\p{XDigit}{8}(?:-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}(?![^/])"
                    + "|(?=[^/]*?\\p{Alnum}{20})(?=[^/]*?\\d)(?=[^/]*?[A-Z])[^/]++)");

    static final String QUOTED = "\"[^\"\\n]*+\"|'[^'\\n]*+'";

    /**
     * Patterns of secret settings in command lines and overrides. The first group, the setting's name, is kept, and the
     * rest is masked.
     */
    private static final List<Pattern> SETTINGS = Stream.of(
                    "(headers[\"']?[:=] *\\{)(?:" + QUOTED + "|\\$\\{\\w++}|[^}\\n])++",
                    "(headers(?:\\.[\\w-]++)?=)(?!\\{)(?:" + QUOTED + "|[^\"'(\\n]*[^\"'(\\s])",
                    "(authorization[\"']?[:=] *)(?:" + QUOTED + "|(?:(?:bearer|basic) +)?[^\\s,}\"']++)",
                    "((?<=[;?&])\\w{0,30}(?:pwd|token|secret)=)[^\\s;&\"']++",
                    "(jdbc:oracle:\\w++:[^/@\\s]{1,130}+/)(?:" + QUOTED + "|[^@\\s]{1,130}+)(?=@)",
                    "((?:api[-_]?key|password)[\"']?[:=] *)(?:" + QUOTED + "|[^\\s,;&}\"']++)")
            .map(setting -> Pattern.compile(setting, Pattern.CASE_INSENSITIVE))
            .toList();

    private Secrets() {}

    /** Returns whether a setting of this name, such as {@code headers} or {@code api-key}, holds secrets. */
    public static boolean isSecretName(String name) {
        return NAME.matcher(name).matches() && !PUBLIC_NAME.matcher(name).matches();
    }

    /** Returns one URL, which may be malformed, without its credentials, its query and the tokens in its path. */
    public static String redactUrl(String url) {
        String bare = USER_INFO.matcher(url).replaceAll("");
        return PATH_TOKEN.matcher(bare.split("\\?", 2)[0]).replaceAll(MASK);
    }

    /** Returns the text without the secrets of the URLs and settings that it quotes. */
    public static String redact(String text) {
        return Term.edited(text, Secrets::redactPlain);
    }

    private static String redactPlain(String text) {
        String redacted = URL.matcher(USER_INFO.matcher(text).replaceAll(""))
                .replaceAll(url -> Matcher.quoteReplacement(redactUrl(url.group())));
        redacted = CommandSecrets.redactListed(redacted);
        for (Pattern setting : SETTINGS) {
            redacted = setting.matcher(redacted).replaceAll("$1" + MASK);
        }
        return redacted;
    }

    /**
     * Masks a result of a tool or an environment that is not marked as an error.
     *
     * @param secrets are masked if it begins like an error
     * @param keys the values that are named like secrets, of which it loses the long ones in any case
     */
    public static String maskResult(String text, Collection<String> secrets, Collection<String> keys) {
        Stream<String> ofError = ERROR.matcher(text).lookingAt() ? secrets.stream() : Stream.empty();
        return mask(
                text,
                Stream.concat(ofError, keys.stream().filter(key -> key.length() >= SHORTEST_KEY))
                        .toList());
    }

    /**
     * Masks known secrets of five or more characters, also if percent-encoded, for text from a server that may echo its
     * request.
     */
    public static String mask(String text, Collection<String> secrets) {
        List<String> longestFirst = secrets.stream()
                .filter(secret -> secret.length() >= SHORTEST_VALUE)
                .flatMap(secret -> Stream.of(secret, URLEncoder.encode(secret, StandardCharsets.UTF_8)))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String masked = text;
        for (String secret : longestFirst) {
            masked = masked.replace(secret, MASK);
        }
        return masked;
    }
}
