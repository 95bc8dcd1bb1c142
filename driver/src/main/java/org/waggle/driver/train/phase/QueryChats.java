package org.waggle.driver.train.phase;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Task;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.source.QueriedRollouts;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RowTask;

/** Finds queries over rollouts that would train on the end of a conversation or an episode in place of the whole. */
public final class QueryChats {
    private static final int PROBED = 64;

    /** A query that names the column, or selects all columns, is examined when it runs. */
    private static final Pattern MAY_KEEP = Pattern.compile("(?i)\\bchat\\b|(?:select|distinct|[,.])\\s*\\*");

    private QueryChats() {}

    /** Returns the warnings that can be given before any rollout exists. The recipe's task must be open. */
    public static List<Warning> warnings(Recipe opened) {
        return opened.phases().stream()
                .dropWhile(phase -> phase.sampling().isEmpty() || (phase.hasOwnTask() && !opened.hasEnvironment()))
                .flatMap(phase -> DerivedTask.source(phase.task()) instanceof Query query
                        ? warning(opened, phase, query).stream()
                        : Stream.empty())
                .toList();
    }

    private static Optional<Warning> warning(Recipe opened, PhaseRecipe phase, Query query) {
        String name = "the query of phase " + phase.name();
        if (opened.hasEnvironment() && opened.episodes().maxTurns() > 1 && query.imitatesIn(phase)) {
            return Optional.of(QueriedRollouts.ofLastTurns(name));
        }
        boolean losesChat = query.columns().containsKey(RowTask.PROMPT)
                && !MAY_KEEP.matcher(query.sql()).find()
                && hasConversations(opened);
        return losesChat ? Optional.of(QueriedRollouts.withoutChat(name)) : Optional.empty();
    }

    /** A single user message says no more than the column {@code prompt}. */
    private static boolean hasConversations(Recipe opened) {
        Task task = opened.task();
        return LongStream.range(0, Math.min(PROBED, task.size(Split.TRAIN)))
                .mapToObj(index -> task.problem(new Seed(opened.seed()), Split.TRAIN, index))
                .anyMatch(problem -> !Chats.tree(ImageMessages.conversation(problem))
                        .equals(Chats.tree(Chats.of(new Problem("", problem.prompt(), "", Map.of())))));
    }
}
