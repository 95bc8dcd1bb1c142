package org.waggle.curation.cli;

import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.Task;
import org.waggle.curation.preference.Criteria;
import org.waggle.curation.preference.Curation;
import org.waggle.driver.cli.evaluation.RewardCommand;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.TimeoutOption;
import org.waggle.driver.cli.option.YamlArgument;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.prompt.task.RowTask;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle curate}: cleans the labels of a preference dataset. */
@Command(
        name = "curate",
        description = {
            "Finds mislabelled preference pairs with reward models, as a Spark job.",
            "Flips the pairs that --reward contradicts most, and softens weak labels. With",
            "--gold, keeps or flips the pairs on which --gold agrees with --reward or",
            "--judge, and drops the others. Writes every row to DIR/kept or DIR/dropped as",
            "JSON lines, with the decision and its reason in the column curation."
        },
        footer = {
            "",
            "Examples:",
            "  waggle curate pairs.jsonl --reward ensemble.yaml --out curated",
            "  waggle curate pairs.jsonl --reward rm.yaml --gold gold.yaml --out curated"
        })
final class CurateCommand implements Callable<Integer> {
    private static final double FLIP_SHARE = 0.2;
    private static final double SOFTEN_SHARE = 0.4;
    private static final int MAX_REVIEW = 10_000;

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(
            index = "0",
            paramLabel = "DATA",
            description = "Preference data: a file, a folder, or a task as in a recipe.")
    private String data = "";

    @Option(names = "--out", required = true, paramLabel = "DIR", description = "Output folder; must be new or empty.")
    private String out = "";

    @Option(
            names = "--reward",
            required = true,
            paramLabel = "SPEC",
            description = "Reward model or ensemble, as inline YAML or a YAML file.")
    private String reward = "";

    @Option(
            names = "--gold",
            paramLabel = "SPEC",
            description = "Reward model that was trained only on verified labels.")
    private @Nullable String gold;

    @Option(
            names = "--judge",
            paramLabel = "SPEC",
            description = "Reward, such as an LLM judge, to call where --gold and --reward disagree.")
    private @Nullable String judge;

    @Option(
            names = "--verified",
            paramLabel = "DATA",
            description =
                    "With --gold: pairs whose labels people have checked. These labels override the rewards, and an LLM judge sees the most similar pairs as examples.")
    private @Nullable String verified;

    @Option(
            names = "--review",
            paramLabel = "N",
            description =
                    "Writes up to N pairs that --reward does not confirm to DIR/review.jsonl, for people to label.")
    private int review;

    @Option(
            names = "--flip-share",
            paramLabel = "FRACTION",
            description =
                    "Without --gold: share of the weakest pairs that may be flipped (default: " + FLIP_SHARE + ").")
    private @Nullable Double flipShare;

    @Option(
            names = "--soften-share",
            paramLabel = "FRACTION",
            description = "Without --gold: share of the weakest pairs that are softened unless flipped (default: "
                    + SOFTEN_SHARE + ").")
    private @Nullable Double softenShare;

    @Option(names = "--no-flip", description = "Drops contradicted pairs instead of flipping them.")
    private boolean noFlip;

    @Mixin
    private TimeoutOption timeout;

    @Override
    public Integer call() {
        Check.that(timeout.seconds() >= 1, "--timeout", timeout.seconds(), "must be >= 1");
        Check.that(review >= 0 && review <= MAX_REVIEW, "--review", review, "must be from 0 to " + MAX_REVIEW);
        try (LazySpark cluster = spark.lazily("curate")) {
            RecipeReader reader = new RecipeReader(
                    PhasePlugin.components(), spark.resolutionContext().scanningWith(cluster.scans()));
            Criteria criteria = criteria(reader);
            criteria.rewards().forEach(RewardCommand::validateModels);
            Curation curation = new Curation(
                    rows(reader, "DATA", data, criteria.rewards().get(0)),
                    criteria,
                    !noFlip,
                    review,
                    spark.storage().qualified(out));
            System.out.print(curation.run(cluster.context(), timeout.seconds()).text());
        }
        return 0;
    }

    private static RowTask rows(RecipeReader reader, String option, String value, RewardRecipe reward) {
        Task task = new YamlArgument(value)
                .read(option, (source, yaml) -> reader.task(source, yaml, reward.channels()))
                .task();
        if (!(task instanceof RowTask rows)) {
            throw RunException.input("Invalid %s: %s (must be a dataset or a table)", option, value);
        }
        return rows;
    }

    private static RowTask verified(RecipeReader reader, String value, RewardRecipe reward) {
        RowTask rows = rows(reader, "--verified", value, reward);
        Check.that(rows.hasPreferences(), "--verified", value, "must have the columns chosen and rejected");
        return rows;
    }

    private Criteria criteria(RecipeReader reader) {
        RewardRecipe main = new YamlArgument(reward).read("--reward", reader::rewards);
        if (gold == null) {
            if (judge != null) {
                throw RunException.input(
                        "Missing value: --gold (--judge is called only where --gold and --reward disagree)");
            }
            if (verified != null) {
                throw RunException.input("Missing value: --gold (train it on the pairs of --verified)");
            }
            return new Criteria.Strength(
                    main,
                    share("--flip-share", flipShare, FLIP_SHARE),
                    share("--soften-share", softenShare, SOFTEN_SHARE));
        }
        if (flipShare != null || softenShare != null) {
            throw RunException.input(
                    "Invalid %s: cannot be combined with --gold",
                    flipShare != null ? "--flip-share" : "--soften-share");
        }
        return new Criteria.Consistency(
                main,
                new YamlArgument(gold).read("--gold", reader::rewards),
                Optional.ofNullable(judge).map(spec -> new YamlArgument(spec).read("--judge", reader::rewards)),
                Optional.ofNullable(verified).map(value -> verified(reader, value, main)));
    }

    private static double share(String option, @Nullable Double given, double otherwise) {
        double share = given == null ? otherwise : given;
        Check.that(share >= 0 && share <= 1, option, share, "must be in [0, 1]");
        return share;
    }
}
