package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Finds the unread columns that explain why rows with the same prompt have different replies. It compares the rows of
 * the prompts with the lowest hashes, which are the same whatever the partitions and the order of the rows.
 */
final class SharedPrompts implements Serializable {
    private static final long serialVersionUID = 1;

    /** The distinct rows that are compared. The driver gets this many from each partition. */
    private static final int SAMPLED = 512;

    /** An odd factor, which scatters the neighboring hashes of similar texts. */
    private static final int SCATTER = 0x9E3779B9;

    /** A column explains the replies if it differs in nearly all such rows, and they are more than a few. */
    private static final double NEARLY_ALL = 0.9;

    private static final int ROWS_PER_CONFLICT = 10;
    private static final int MIN_CONFLICTS = 3;
    private static final int FACT_CHARACTERS = 32;

    /** The upper half of a key is the hash of the prompt, and the lower that of the rest. */
    private final NavigableMap<Long, Copies> sample = new TreeMap<>();

    private final Set<String> numeric = new HashSet<>();

    /** The hashes of the prompt, the reply and the unread texts and numbers of some equal rows. */
    private record Copies(int prompt, int reply, Map<String, Integer> texts, long rows) implements Serializable {
        Copies and(Copies more) {
            return new Copies(prompt, reply, texts, rows + more.rows);
        }

        boolean differsIn(String path, Copies other) {
            Integer text = texts.get(path);
            return text != null && !text.equals(other.texts.get(path));
        }
    }

    /** Adds a row, given its unread values by path. */
    void add(Problem problem, Map<String, JsonNode> unread) {
        int prompt = SCATTER * List.of(problem.prompt(), problem.chat()).hashCode();
        int reply = List.of(problem.answer(), problem.extra().getOrDefault(RowTask.COMPLETION, ""))
                .hashCode();
        // A number beside a longer reply is more likely a measure of that reply.
        boolean isFact = !problem.answer().isBlank() && problem.answer().length() <= FACT_CHARACTERS;
        Map<String, Integer> texts = new HashMap<>();
        unread.forEach((path, value) -> {
            if (value.asText().codePoints().anyMatch(Character::isLetter) && !value.isNumber()) {
                texts.put(path, value.hashCode());
            } else if (isFact && Schema.typed(value).isNumber()) {
                texts.put(path, value.hashCode());
                numeric.add(path);
            }
        });
        long rest = Integer.toUnsignedLong(SCATTER * (SCATTER * reply + texts.hashCode()));
        keep(((long) prompt << Integer.SIZE) | rest, new Copies(prompt, reply, Map.copyOf(texts), 1));
    }

    private void keep(long key, Copies copies) {
        sample.merge(key, copies, Copies::and);
        if (sample.size() > SAMPLED) {
            sample.pollLastEntry();
        }
    }

    void addAll(SharedPrompts later) {
        later.sample.forEach(this::keep);
        numeric.addAll(later.numeric);
    }

    boolean areExplainedBy(String path) {
        long compared = 0;
        long conflicts = 0;
        long differing = 0;
        for (List<Copies> ofPrompt : sample.values().stream()
                .collect(Collectors.groupingBy(Copies::prompt))
                .values()) {
            Copies usual = Collections.max(ofPrompt, Comparator.comparingLong(Copies::rows));
            for (Copies each : ofPrompt) {
                compared += each.rows();
                if (each.reply() != usual.reply()) {
                    conflicts += each.rows();
                    differing += each.differsIn(path, usual) ? each.rows() : 0;
                }
            }
        }
        return conflicts >= MIN_CONFLICTS
                && conflicts * ROWS_PER_CONFLICT >= compared
                && differing >= NEARLY_ALL * conflicts
                && (!numeric.contains(path) || recurs(path));
    }

    /** A number that hardly repeats, such as a duration, differs between any two rows. */
    private boolean recurs(String path) {
        return 2
                        * sample.values().stream()
                                .map(each -> each.texts().get(path))
                                .distinct()
                                .count()
                <= sample.size();
    }
}
