package org.waggle.common.recipe.yaml;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.waggle.common.message.Term;

/** A YAML node with its source location. The tree is mutable, so that overrides can be applied. */
public sealed interface YamlNode {
    /** Returns the file and line of this node's key or list item, or the term for its other origin, as marked text. */
    String place();

    /** Who chose a value. */
    enum Origin {
        /** A recipe's file, or a setting such as {@code --steps}. */
        WRITTEN,
        /** An override with {@code --set}. */
        OVERRIDE,
        /** The key's default, or that of a section around it. */
        DEFAULT,
        /** The preset of a training method. */
        METHOD,
        /** A rule that resolves {@code auto}. */
        AUTO;

        /** Returns whether the user chose the value. */
        public boolean isStated() {
            return this == WRITTEN || this == OVERRIDE;
        }
    }

    /** Returns who chose this node, which its {@link #place} records. */
    default Origin origin() {
        if (Term.GIVEN.isIn(place())) {
            return Origin.OVERRIDE;
        }
        if (Term.DEFAULT_OF.isIn(place())) {
            return Origin.DEFAULT;
        }
        if (Term.METHOD.isIn(place())) {
            return Origin.METHOD;
        }
        return Term.AUTO_OF.isIn(place()) ? Origin.AUTO : Origin.WRITTEN;
    }

    /** Returns a short description of this node for error messages. */
    String shown();

    /** True for a key without a value, and for {@code null} and {@code ~}. */
    default boolean missing() {
        return false;
    }

    /** Returns a deep copy that can be modified independently. */
    default YamlNode copy() {
        return this;
    }

    /**
     * An untyped scalar, which the reader interprets as a string, number, boolean or null.
     *
     * @param text the value without quotes
     * @param quoted true if it is quoted or a block scalar, which makes it valid as a string and never null
     */
    record Scalar(String text, boolean quoted, String place) implements YamlNode {
        @Override
        public boolean missing() {
            return !quoted && (text.isEmpty() || text.equals("null") || text.equals("~"));
        }

        @Override
        public String shown() {
            return quoted ? '"' + text.replace("\n", "\\n") + '"' : text;
        }
    }

    /** A list. */
    record Items(List<YamlNode> items, String place) implements YamlNode {
        @Override
        public String shown() {
            return "a list";
        }

        @Override
        public YamlNode copy() {
            return new Items(new ArrayList<>(items.stream().map(YamlNode::copy).toList()), place);
        }
    }

    /** A map from keys to values, in the order of the text. */
    record Mapping(Map<String, YamlNode> values, String place) implements YamlNode {
        @Override
        public String shown() {
            return "a map";
        }

        /** Returns the keys of an automatic map whose values no rule has decided, since the user has named them. */
        public Set<String> chosenKeys() {
            return values.entrySet().stream()
                    .filter(entry -> entry.getValue().origin() != Origin.AUTO)
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }

        @Override
        public YamlNode copy() {
            Map<String, YamlNode> copies = new LinkedHashMap<>();
            values.forEach((key, value) -> copies.put(key, value.copy()));
            return new Mapping(copies, place);
        }
    }
}
