package org.waggle.common.episode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Trajectory.End;

/** Measures an episode of any environment. A step logs the mean of each metric over the values of all its episodes. */
public final class EpisodeMetrics {
    /** The share of observations that were cut to their token limit. */
    public static final String TRUNCATED_OBSERVATIONS = "episodes/truncated_observations";

    /** Prefix of per-tool metric names. The tool's name and a suffix follow it. */
    public static final String TOOLS = "tools/";

    /** Suffix of the metric that counts a tool's calls per episode. */
    public static final String CALLS = "/calls";

    /**
     * Suffix of the metric for the fraction of a tool's calls that failed. The metric is absent if the tool was not
     * called.
     */
    public static final String FAILURE_RATE = "/failure_rate";

    /** The placeholder tool name in metrics for the steps of an environment without tools. */
    public static final String STEP = "(step)";

    /** The placeholder tool name in metrics for calls that are malformed or name an unknown tool. */
    public static final String INVALID = "(invalid)";

    private static final int SCANNED_CHARACTERS = 200;
    private static final String TRACEBACK = "Traceback (most recent call last):";

    /** Matches the error text that tools typically return when they catch their own exceptions. */
    private static final Pattern ERROR_TEXT = Pattern.compile("""
        (?x) ^[^\\w{']* (?:
            (?:\\w+\\ ){0,2} (?:[\\w.]*(?:Error|Exception) | (?i:error|exception|failed|failure)) [*]* \\ ? [:!(]
          | (?i:error|failed|failure) (?:[\\]>.]|\\s*$) | Error\\ [a-z] | ERROR\\b
          | (?i: an?\\ (?:\\w+\\ )?(?:error|exception)\\ (?:has\\ )?occurr?ed | failed\\ to\\b ))
        | ^\\s*\\{ (?:[^{]*,)? \\s* ["'] (?:
            error["']\\s*:\\s* (?:["'][^"'] | \\{\\s*["'] | [tT]rue)
          | status["']\\s*:\\s*["'] (?:error|failed)
          | (?:success|ok)["']\\s*:\\s* [fF]alse)
        """);

    /**
     * Matches common error messages from Python's {@code str(exception)} and from shells, such as "No module named",
     * which need not contain the word "error".
     */
    private static final Pattern BARE_MESSAGE = Pattern.compile(String.join(
            "|",
            "name '\\w+' is not defined",
            "No module named ",
            "cannot (?:import name|access local variable) ",
            "(?:'\\w+' object|module '[\\w.]+') (?:has no attribute|is not \\w+able)",
            "[\\w.<>]+\\(\\) (?:missing \\d|takes \\d|got an unexpected)",
            "\\[Errno -?\\d+]",
            "<urlopen error",
            "HTTPS?ConnectionPool\\(",
            "(?:[45]\\d\\d (?:Client|Server) Error|HTTP Error [45])",
            "(?:Command '.*' )?timed out",
            "[\\w/]*sh: .*not found"));

    /** Matches an exit code, which may come after all of a command's output. */
    private static final Pattern EXIT_CODE =
            Pattern.compile("(?i)(?:return|exit)[_ ]?(?:code|status)[\"']?[:= ]{1,3}-?[1-9]");

    private final Map<String, List<Double>> values = new TreeMap<>();

    private EpisodeMetrics() {}

    /**
     * Returns an episode's metrics.
     *
     * @param truncated how many of its observations were cut
     */
    public static LoggedMetrics of(Trajectory episode, int truncated) {
        List<Observation> observations = episode.turns().stream()
                .flatMap(turn -> turn.observations().stream())
                .toList();
        List<String> tools = episode.tools();
        EpisodeMetrics metrics = new EpisodeMetrics();
        metrics.add("episodes/turns", episode.turns().size());
        metrics.add(
                "episodes/tool_calls",
                episode.turns().stream()
                        .mapToInt(turn -> turn.action().calls().size())
                        .sum());
        metrics.add("episodes/tool_errors", (double)
                observations.stream().filter(EpisodeMetrics::isError).count());
        metrics.add("episodes/truncated", episode.end() == End.TERMINATED || episode.end() == End.FAILED ? 0 : 1);
        for (int i = 0; i < observations.size(); i++) {
            metrics.add(TRUNCATED_OBSERVATIONS, i < truncated ? 1 : 0);
        }
        metrics.addTools(tools, observations);
        metrics.values.putAll(RepeatedResults.hashes(episode, tools));
        ToolError.of(episode).forEach(error -> metrics.add(error.metric(), error.arguments()));
        return new LoggedMetrics(metrics.values);
    }

    /** Returns whether an observation is marked as an error, or reads like one. */
    public static boolean isError(Observation observation) {
        String text = observation.content();
        String start = text.substring(0, Math.min(text.length(), SCANNED_CHARACTERS));
        return observation.failed()
                || text.contains(TRACEBACK)
                || ERROR_TEXT.matcher(start).find()
                || BARE_MESSAGE.matcher(start).lookingAt()
                || EXIT_CODE.matcher(text).find();
    }

    private void addTools(List<String> tools, List<Observation> observations) {
        List<String> called = observations.stream()
                .map(each ->
                        tools.contains(each.name()) ? each.name() : each.role().equals("tool") ? INVALID : STEP)
                .toList();
        List<String> names = new ArrayList<>(tools);
        names.add(tools.isEmpty() ? STEP : INVALID);
        names.forEach(name -> add(TOOLS + name + CALLS, Collections.frequency(called, name)));
        for (int i = 0; i < called.size(); i++) {
            if (!called.get(i).equals(INVALID)) {
                add(TOOLS + called.get(i) + FAILURE_RATE, isError(observations.get(i)) ? 1 : 0);
            }
        }
    }

    private void add(String name, double value) {
        values.computeIfAbsent(name, any -> new ArrayList<>()).add(value);
    }
}
