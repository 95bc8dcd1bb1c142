package org.waggle.common.recipe.yaml;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Parses the YAML subset that recipes need into {@link YamlNode}s: one document of maps, lists and scalars, without
 * duplicate keys or tags. Aliases become independent copies, and {@code <<} merges maps as in YAML 1.1.
 */
public final class YamlParser {
    /**
     * Maximum number of nodes copied by alias expansion before parsing fails. Nested aliases can grow exponentially.
     */
    static final int MAX_COPIES = 10_000;

    private static final String MERGE = "<<";

    private final String source;
    private final IntFunction<String> locations;
    private final Set<org.yaml.snakeyaml.nodes.Node> open = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<org.yaml.snakeyaml.nodes.Node> read = Collections.newSetFromMap(new IdentityHashMap<>());
    private int copies;

    /**
     * Creates a parser for one text.
     *
     * @param source name of the text, for messages
     * @param locations formats a line number, from 1, as a location for messages
     */
    public YamlParser(String source, IntFunction<String> locations) {
        this.source = source;
        this.locations = locations;
    }

    /** Parses the text, which must contain exactly one document. */
    public YamlNode parse(String text) {
        try {
            Iterator<org.yaml.snakeyaml.nodes.Node> documents =
                    YamlText.yaml().composeAll(new StringReader(text)).iterator();
            if (!documents.hasNext()) {
                throw failure("Cannot read %s: it is empty (start from one of recipes/)".formatted(source));
            }
            YamlNode first = convert(documents.next(), locations.apply(1));
            if (documents.hasNext()) {
                throw failure("Cannot read %s: it has more than one YAML document (remove '---')"
                        .formatted(location(documents.next())));
            }
            return first;
        } catch (MarkedYAMLException e) {
            throw new RunException(FailureKind.INPUT, unreadable(e), e);
        } catch (ReaderException e) {
            throw new RunException(FailureKind.INPUT, unreadable(e, text), e);
        } catch (YAMLException e) {
            String problem = "Cannot read %s: %s (too large or too deeply nested for a recipe)"
                    .formatted(source, e.getMessage());
            throw new RunException(FailureKind.INPUT, problem, e);
        }
    }

    private String unreadable(MarkedYAMLException e) {
        Mark mark = e.getProblemMark() != null ? e.getProblemMark() : e.getContextMark();
        String problem = e.getProblem().replaceAll("\\. \\(Do not use .*\\)$", "");
        return "Cannot read %s: %s (%s)".formatted(locations.apply(mark.getLine() + 1), problem, remedy(problem));
    }

    private static String remedy(String problem) {
        if (problem.contains("TAB")) {
            return "indent with spaces, not with tabs";
        }
        return problem.contains("alias")
                ? "define the anchor with & first, or quote a string that starts with *"
                : "check indentation, colons, brackets and quotes there and just before";
    }

    private String unreadable(ReaderException e, String text) {
        long line =
                text.codePoints().limit(e.getPosition()).filter(c -> c == '\n').count() + 1;
        return "Cannot read %s: character U+%04X (recipes are plain UTF-8 text: write \"\\u%04X\" in quotes)"
                .formatted(locations.apply((int) line), e.getCodePoint(), e.getCodePoint());
    }

    /** Converts a node, rejecting cycles and counting repeat visits as alias expansions. */
    private YamlNode convert(org.yaml.snakeyaml.nodes.Node node, String location) {
        if (!open.add(node)) {
            throw failure("Invalid anchor: &%s (it refers to itself), %s".formatted(node.getAnchor(), location(node)));
        }
        if (!read.add(node) && ++copies > MAX_COPIES) {
            throw failure("Cannot read %s: its aliases expand to more than %d values (too large for a recipe)"
                    .formatted(source, MAX_COPIES));
        }
        YamlNode converted = converted(node, location);
        open.remove(node);
        return converted;
    }

    private YamlNode converted(org.yaml.snakeyaml.nodes.Node node, String location) {
        if (node instanceof ScalarNode scalar && node.getTag().equals(Tag.STR)) {
            return new YamlNode.Scalar(scalar.getValue(), scalar.getScalarStyle() != ScalarStyle.PLAIN, location);
        }
        if (node instanceof SequenceNode sequence && node.getTag().equals(Tag.SEQ)) {
            List<YamlNode> items = new ArrayList<>();
            sequence.getValue().forEach(item -> items.add(convert(item, location(item))));
            return new YamlNode.Items(items, location);
        }
        if (node instanceof MappingNode mapping && node.getTag().equals(Tag.MAP)) {
            return new YamlNode.Mapping(values(mapping), location);
        }
        throw failure("Invalid tag: %s (YAML tags are not supported: remove it), %s"
                .formatted(node.getTag(), location(node)));
    }

    private Map<String, YamlNode> values(MappingNode mapping) {
        Map<String, YamlNode> values = new LinkedHashMap<>();
        Map<String, YamlNode> merged = new LinkedHashMap<>();
        for (NodeTuple entry : mapping.getValue()) {
            String location = location(entry.getKeyNode());
            if (!(convert(entry.getKeyNode(), location) instanceof YamlNode.Scalar key) || key.missing()) {
                throw failure("Invalid key (must be a word in kebab-case), " + location);
            }
            YamlNode value = convert(entry.getValueNode(), location);
            if (key.text().equals(MERGE) && !key.quoted()) {
                maps(value).forEach(map -> map.values().forEach(merged::putIfAbsent));
                continue;
            }
            YamlNode before = values.put(key.text(), value);
            if (before != null) {
                throw failure("Duplicate key: %s (keep one; the first is %s), %s"
                        .formatted(key.text(), before.place(), location));
            }
        }
        merged.forEach(values::putIfAbsent);
        return values;
    }

    /** Returns the maps that {@code <<} merges. Earlier ones take precedence. */
    private static List<YamlNode.Mapping> maps(YamlNode value) {
        List<YamlNode> maps = value instanceof YamlNode.Items items ? items.items() : List.of(value);
        return maps.stream()
                .map(map -> {
                    if (map instanceof YamlNode.Mapping mapping) {
                        return mapping;
                    }
                    throw failure("Invalid <<: %s (must be a map, or a list of maps), %s"
                            .formatted(map.shown(), map.place()));
                })
                .toList();
    }

    private String location(org.yaml.snakeyaml.nodes.Node node) {
        return locations.apply(node.getStartMark().getLine() + 1);
    }

    private static RunException failure(String message) {
        return new RunException(FailureKind.INPUT, message);
    }
}
