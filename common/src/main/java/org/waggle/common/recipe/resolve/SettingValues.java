package org.waggle.common.recipe.resolve;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;

/** Converts the values of {@link Setting}s from TRL's terms to the recipe's. */
final class SettingValues {
    private static final Map<Setting, UnaryOperator<YamlNode>> CONVERSIONS = Map.ofEntries(
            Map.entry(Setting.STEPS, SettingValues::steps),
            Map.entry(Setting.LORA, SettingValues::adapter),
            Map.entry(Setting.TUNE, SettingValues::tuning),
            Map.entry(Setting.FROZEN, SettingValues::names),
            Map.entry(Setting.TEXT_FIELD, value -> ShortForms.map("text", value)),
            Map.entry(Setting.REPORT_TO, SettingValues::trackers),
            Map.entry(Setting.ALLOW_WARNINGS, SettingValues::names),
            Map.entry(
                    Setting.SCHEDULE,
                    value -> replaced(
                            replaced(value, "^inverse_sqrt$", "inverse-sqrt"),
                            "^(constant)_with_warmup$|^(cosine)_with_min_lr$",
                            "$1$2")),
            Map.entry(Setting.BEST_METRIC, value -> replaced(value, "^eval[_/]", "")),
            Map.entry(Setting.TRUNCATION, value -> replaced(value, "_", "-")),
            either(Setting.BF16, "bfloat16", "float32"),
            either(Setting.DROP_LAST, "dropped", "smaller"),
            either(Setting.GREATER, "higher", "lower"),
            either(Setting.LOAD_BEST, "best", "last"),
            strategy(Setting.EVAL_STRATEGY, List.of("steps", "epoch", "no")),
            strategy(Setting.SAVE_STRATEGY, List.of("steps", "epoch", "no", "best")));

    private SettingValues() {}

    /** Converts a setting's value to the value of its recipe keys; empty if those keys should stay unchanged. */
    static Optional<YamlNode> of(Setting setting, YamlNode value) {
        boolean isStrategy = setting.equals(Setting.EVAL_STRATEGY) || setting.equals(Setting.SAVE_STRATEGY);
        return isStrategy && is(value, "steps")
                ? Optional.empty()
                : Optional.of(CONVERSIONS
                        .getOrDefault(setting, UnaryOperator.identity())
                        .apply(value));
    }

    private static Map.Entry<Setting, UnaryOperator<YamlNode>> either(Setting setting, String ifTrue, String ifFalse) {
        return Map.entry(
                setting,
                value -> word(
                        (Boolean) ScalarReader.read(
                                        boolean.class, value, setting.names().get(0))
                                ? ifTrue
                                : ifFalse,
                        value));
    }

    private static Map.Entry<Setting, UnaryOperator<YamlNode>> strategy(Setting setting, List<String> known) {
        return Map.entry(setting, value -> {
            if (known.stream().noneMatch(name -> is(value, name))) {
                throw RecordReader.invalid(value, setting.names().get(0), "must be one of " + String.join(", ", known));
            }
            return word((is(value, "epoch") ? Interval.PASS : Interval.NEVER).toString(), value);
        });
    }

    private static YamlNode replaced(YamlNode value, String pattern, String replacement) {
        if (!(value instanceof YamlNode.Scalar scalar)) {
            return value;
        }
        String text = scalar.text().replaceAll(pattern, replacement);
        return is(value, text) ? value : word(text, value);
    }

    private static YamlNode names(YamlNode value) {
        if (!(value instanceof YamlNode.Scalar scalar)) {
            return value;
        }
        List<YamlNode> names = new ArrayList<>();
        Pattern.compile("[^,\\s]+")
                .matcher(scalar.text())
                .results()
                .forEach(name -> names.add(word(name.group(), value)));
        return new YamlNode.Items(names, value.place());
    }

    private static YamlNode trackers(YamlNode value) {
        List<YamlNode> trackers = new ArrayList<>(value instanceof YamlNode.Items list ? list.items() : List.of(value));
        trackers.removeIf(tracker -> is(tracker, "none"));
        return new YamlNode.Items(trackers, value.place());
    }

    /**
     * Converts the LoRA setting to an adapter component. The value may be true, false, a rank, or a map of adapter
     * keys.
     */
    private static YamlNode adapter(YamlNode value) {
        YamlNode.Mapping adapter = ShortForms.map("type", word(is(value, "false") ? "none" : "lora", value));
        if (value instanceof YamlNode.Mapping keys) {
            adapter.values().putAll(keys.values());
        } else if (!is(value, "true") && !is(value, "false")) {
            adapter.values().put("rank", value);
        }
        return adapter;
    }

    /** Converts true, false, a map of settings or a list of such maps to a tuning component. */
    private static YamlNode tuning(YamlNode value) {
        boolean isOn = !(value instanceof YamlNode.Scalar) || (Boolean) ScalarReader.read(boolean.class, value, "tune");
        YamlNode.Mapping tuning = ShortForms.map("type", word(isOn ? "halving" : "none", value));
        if (value instanceof YamlNode.Items) {
            tuning.values().put("trials", value);
        } else if (value instanceof YamlNode.Mapping) {
            tuning.values().put("trials", new YamlNode.Items(new ArrayList<>(List.of(value)), value.place()));
        }
        return tuning;
    }

    static boolean is(YamlNode value, String text) {
        return value instanceof YamlNode.Scalar scalar && scalar.text().equals(text);
    }

    static YamlNode word(String text, YamlNode near) {
        return new YamlNode.Scalar(text, false, near.place());
    }

    /** Scripts write a huge number, such as {@code sys.maxsize}, to train until early stopping. */
    private static YamlNode steps(YamlNode value) {
        boolean isHuge = value instanceof YamlNode.Scalar scalar
                && scalar.text().matches("[1-9]\\d*(\\.\\d+)?([eE]\\+?\\d+)?")
                && Double.parseDouble(scalar.text()) > Integer.MAX_VALUE;
        return isHuge ? word(String.valueOf(Integer.MAX_VALUE), value) : value;
    }
}
