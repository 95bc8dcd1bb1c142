package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.driver.dataset.format.RenderedChat;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.Prefill;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;

/** Adds to a prompt the names that its rewards require of a completion, which a model could otherwise only guess. */
record RequiredNames(RowTask settings, Consumers.OfSplit consumers) {

    /** Returns the problem with the names that its prompt lacks, or rejects it if that prompt cannot be extended. */
    Problem addedTo(Problem problem) throws BadRow {
        List<String> hidden = consumers.inspecting(problem).stream()
                .flatMap(reward -> reward.requiredNames(problem).stream())
                .filter(name -> !isShown(name, problem))
                .distinct()
                .toList();
        // An environment writes the prompt of a row that has none.
        if (hidden.isEmpty() || problem.prompt().isBlank()) {
            return problem;
        }
        if (settings.preprocessing() instanceof Preprocessing.Trl
                || RenderedChat.marker(problem.prompt()).isPresent()
                || Prefill.isIn(problem.chat())) {
            throw new BadRow(
                    "its tests need the name '%s' (add it to the prompt, which is used as it is)", hidden.get(0));
        }
        String sentence = "Your code must define `%s`.".formatted(String.join("` and `", hidden));
        Chat chat = problem.chat().isEmpty() ? problem.chat() : Chats.appended(problem.chat(), "\n\n", sentence);
        return new Problem(problem.id(), problem.prompt() + "\n\n" + sentence, chat, problem.answer(), problem.extra());
    }

    private static boolean isShown(String name, Problem problem) {
        // In the conversation's JSON, a name may follow the letter of an escaped line break.
        Pattern word = Pattern.compile("(?U)(?:(?<!\\w)|(?<=\\\\[nt]))" + Pattern.quote(name) + "(?!\\w)");
        return Stream.of(problem.prompt(), problem.chat().json()).anyMatch(word.asPredicate());
    }
}
