package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.executor.prompt.task.RowTask;

/** Finds the unread columns that explain why rows with the same prompt have different replies. */
final class SharedPrompts implements Serializable {
    private static final long serialVersionUID = 1;

    /** The prompts of a partition that later rows are compared with. */
    private static final int REMEMBERED = 4096;

    /** A column explains the replies if it differs in nearly all such rows, and they are more than a few. */
    private static final double NEARLY_ALL = 0.9;

    private static final int ROWS_PER_CONFLICT = 10;
    private static final int MIN_CONFLICTS = 3;

    private final transient Map<Integer, First> firsts = new HashMap<>();
    private final Map<String, Long> differing = new HashMap<>();
    private long compared;
    private long conflicts;

    /** The hashes of the reply and of the unread texts in the first row of a prompt. */
    private record First(int reply, Map<String, Integer> texts) {}

    /** Adds a row, given its unread values by path. */
    void add(Problem problem, Map<String, JsonNode> unread) {
        int prompt = List.of(problem.prompt(), problem.chat()).hashCode();
        First first = firsts.get(prompt);
        if (first == null && firsts.size() == REMEMBERED) {
            return;
        }
        compared++;
        int reply = List.of(problem.answer(), problem.extra().getOrDefault(RowTask.COMPLETION, ""))
                .hashCode();
        Map<String, Integer> texts = new HashMap<>();
        unread.forEach((path, value) -> {
            if (value.asText().codePoints().anyMatch(Character::isLetter) && !value.isNumber()) {
                texts.put(path, value.hashCode());
            }
        });
        if (first == null) {
            firsts.put(prompt, new First(reply, texts));
        } else if (first.reply() != reply) {
            conflicts++;
            texts.entrySet().stream()
                    .filter(text -> !text.getValue().equals(first.texts().get(text.getKey())))
                    .forEach(text -> differing.merge(text.getKey(), 1L, Long::sum));
        }
    }

    void addAll(SharedPrompts later) {
        compared += later.compared;
        conflicts += later.conflicts;
        later.differing.forEach((path, rows) -> differing.merge(path, rows, Long::sum));
    }

    boolean areExplainedBy(String path) {
        return conflicts >= MIN_CONFLICTS
                && conflicts * ROWS_PER_CONFLICT >= compared
                && differing.getOrDefault(path, 0L) >= NEARLY_ALL * conflicts;
    }
}
