package org.waggle.driver.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.util.DependencyUtils;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.SparkTypes;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Downloads the packages of {@code --packages} as spark-submit does, with its cache and its settings. */
final class Packages {
    @Option(names = "--conf")
    private List<String> settings = new ArrayList<>();

    private Packages() {}

    /**
     * Returns the local jars of the packages and their dependencies.
     *
     * @param arguments the command line, whose {@code --conf} options may choose the repositories
     * @throws IllegalArgumentException if a package is not of the form {@code GROUP:ARTIFACT:VERSION}
     */
    static List<String> resolve(List<String> packages, List<String> arguments) {
        for (String name : packages) {
            if (!name.matches("[^:\\s]+(:[^:\\s]+){2}")) {
                throw new IllegalArgumentException(
                        "Invalid --packages: %s (must be GROUP:ARTIFACT:VERSION)".formatted(name));
            }
        }
        Packages options = new Packages();
        CommandLine parser = new CommandLine(options).setExpandAtFiles(false).setUnmatchedArgumentsAllowed(true);
        parser.getCommandSpec().parser().collectErrors(true);
        parser.parseArgs(arguments.toArray(String[]::new));
        return download(String.join(",", packages), options.conf());
    }

    private SparkConf conf() {
        SparkConf conf = new SparkConf();
        settings.stream()
                .map(setting -> setting.split("=", 2))
                .filter(setting -> setting.length == 2)
                .forEach(setting -> conf.set(setting[0], setting[1]));
        return conf;
    }

    private static List<String> download(String packages, SparkConf conf) {
        // Ivy logs to standard output, which holds a command's result.
        PrintStream out = System.out;
        System.setOut(System.err);
        try {
            return SparkTypes.list(DependencyUtils.resolveMavenDependencies(
                    true,
                    conf.get("spark.jars.excludes", null),
                    packages,
                    conf.get("spark.jars.repositories", null),
                    conf.get("spark.jars.ivy", null),
                    conf.getOption("spark.jars.ivySettings")));
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            throw new RunException(
                    FailureKind.INPUT,
                    "Cannot download --packages %s: %s (check the name, or set --conf spark.jars.repositories=URL)"
                            .formatted(packages, OneLine.of(String.valueOf(e.getMessage()))),
                    e);
        } finally {
            System.setOut(out);
        }
    }
}
