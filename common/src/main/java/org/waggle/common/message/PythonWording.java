package org.waggle.common.message;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints the {@link Term}s of a message for a Python script.
 *
 * @param keywords finds the script's keyword for a recipe key
 * @param settings the keyword that takes any other recipe key
 * @param isRemote whether the script is a Spark Connect client
 * @param resuming how a script that is run again resumes, with its current code; empty if it calls waggle.resume
 */
public record PythonWording(
        Function<String, Optional<String>> keywords, String settings, boolean isRemote, String resuming) {
    /** The wording where nothing is known about the script. */
    public static final PythonWording DEFAULT = new PythonWording(key -> Optional.empty(), "settings", false, "");

    private static final Map<String, String> CONSTANTS = Map.of("true", "True", "false", "False", "null", "None");
    private static final Pattern JSON_TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\b(?:true|false|null)\\b");

    /** Prints marked text. It also hides the random names of views and uploads, which Spark and Python may quote. */
    public String of(String marked) {
        return Term.print(marked, this::words)
                .replaceAll("waggle_table_[0-9a-f]{32}", "the DataFrame")
                .replaceAll("waggle_(?:eval|split)_[0-9a-f]{32}", "eval_dataset")
                .replaceAll("(?<![^\\s\"'(])/[^\\s\"']*/\\.waggle-uploads/[0-9a-f-]{36}", "");
    }

    /** Returns the wording of errors, which name recipe keys as the user may have set them. */
    public PythonWording withoutKeywords() {
        return new PythonWording(DEFAULT.keywords, settings, isRemote, resuming);
    }

    private String words(Term term, List<String> arguments) {
        String text = term.inPython(arguments);
        return switch (term) {
            case KEY, ROW_LIMIT -> keywords.apply(text).orElse(text);
            case KEY_AND_NUMBER ->
                keywords.apply(arguments.get(0))
                        .map(keyword -> keyword + "=" + arguments.get(arguments.size() - 1))
                        .orElse(text);
            case SET, SET_ADVICE, GIVEN -> term.inPython(List.of(asArguments(arguments)));
            case RESUME, RESUME_RUN -> resuming.isEmpty() ? text : resuming;
            case CORRECTED_REWARD, CORRECTED_ENVIRONMENT -> resuming.isEmpty() ? text : "the fix to the script";
            case NEXT_RUN -> resuming.isEmpty() ? text : arguments.get(1);
            case ON_SERVER -> isRemote ? text : "";
            default -> text;
        };
    }

    private String asArguments(List<String> overrides) {
        List<String> arguments = new ArrayList<>();
        StringJoiner others = new StringJoiner(", ", settings + "={", "}").setEmptyValue("");
        for (String override : overrides) {
            String path = override.split("=", 2)[0];
            String value = literal(override.substring(override.indexOf('=') + 1));
            keywords.apply(path)
                    .ifPresentOrElse(
                            keyword -> arguments.add(keyword + "=" + value),
                            () -> others.add(quoted(path) + ": " + value));
        }
        return (String.join(" ", arguments) + " " + others).strip();
    }

    /** Converts JSON, or a string without quotes, to Python. */
    private static String literal(String value) {
        return value.matches("(?s)[\\[{\"].*|-?\\d[\\d.e+-]*|true|false|null")
                ? JSON_TOKEN.matcher(value).replaceAll(found -> Matcher.quoteReplacement(token(found.group())))
                : quoted(value);
    }

    private static String token(String json) {
        try {
            return CONSTANTS.containsKey(json)
                    ? CONSTANTS.get(json)
                    : quoted(new ObjectMapper().readTree(json).asText());
        } catch (JsonProcessingException e) {
            return json; // YAML has further escapes.
        }
    }

    private static String quoted(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'").replace("\n", "\\n") + "'";
    }
}
