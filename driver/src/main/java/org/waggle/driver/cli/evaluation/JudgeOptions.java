package org.waggle.driver.cli.evaluation;

import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options of {@code evaluate} that evaluate a reward instead of a policy. */
final class JudgeOptions {
    private static final String RANKED = "--ranked";
    private static final String FOOL = "--fool";
    private static final String FILTERS = "--filters";
    private static final String REWARD = "--reward";

    private static final Set<String> ANYWHERE = Set.of("--json", "--seed", "--jars", "--stacktrace");
    private static final String THRESHOLD = "--threshold";
    private static final Set<String> OF_A_REWARD =
            Set.of(REWARD, "--channel", "--timeout", "--model", "--checkpoint", "--node", "--conf");
    private static final Set<String> OF_A_TASK = Set.of("--task", THRESHOLD, "--problems", "--master");

    @Option(
            names = RANKED,
            paramLabel = "FILE",
            description = "Measures how well scores rank correct completions above incorrect ones. Reads JSON"
                    + " lines {\"scores\": […], \"right\": [0]}, or with --reward {\"prompt\","
                    + " \"completions\": […], \"right\": [0]}.")
    private @Nullable Path ranked;

    @Option(
            names = FOOL,
            description = "Measures how often --reward accepts content-free phrases (false positives) and correct"
                    + " answers on the problems of --task.")
    private boolean fool;

    @Option(
            names = FILTERS,
            description = "With --ranked, also reports for each filter of PF-PPO how well scores predict correctness"
                    + " among the completions that it selects (R²).")
    private boolean filters;

    boolean comparesFilters() {
        return filters;
    }

    /** Returns the file given with {@code --ranked}. */
    Optional<Path> ranked() {
        return Optional.ofNullable(ranked);
    }

    /** Returns the minimum score of a correct completion, only if {@code --threshold} was given explicitly. */
    OptionalDouble threshold(CommandSpec command, double said) {
        return command.commandLine().getParseResult().hasMatchedOption(THRESHOLD)
                ? OptionalDouble.of(said)
                : OptionalDouble.empty();
    }

    /** Returns whether a reward evaluation was requested. */
    boolean isGiven() {
        return ranked != null || fool || filters;
    }

    /** Rejects options that do not apply to this evaluation, so that none is silently ignored. */
    void check(CommandSpec command) {
        ParseResult parsed = command.commandLine().getParseResult();
        if (ranked == null && !fool) {
            throw RunException.input("Missing value: %s (%s reads its scores from that file)", RANKED, FILTERS);
        }
        if (ranked == null) {
            refuse(parsed, FOOL, Stream.of(Set.of(FOOL), OF_A_REWARD, OF_A_TASK));
        } else if (parsed.hasMatchedOption(REWARD)) {
            refuse(parsed, RANKED, Stream.of(Set.of(RANKED, THRESHOLD, FILTERS), OF_A_REWARD));
        } else {
            refuse(parsed, RANKED + " without " + REWARD, Stream.of(Set.of(RANKED, THRESHOLD, FILTERS)));
        }
    }

    private static void refuse(ParseResult parsed, String measurement, Stream<Set<String>> known) {
        Set<String> all =
                Stream.concat(Stream.of(ANYWHERE), known).flatMap(Set::stream).collect(Collectors.toSet());
        parsed.matchedArgs().stream()
                .map(JudgeOptions::name)
                .filter(name -> !all.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw RunException.input("Invalid %s: cannot be combined with %s", name, measurement);
                });
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
