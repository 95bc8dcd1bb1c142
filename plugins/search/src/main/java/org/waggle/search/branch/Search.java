package org.waggle.search.branch;

import java.util.Iterator;
import java.util.List;

/** The search for some completions of one request, as a state machine over its {@link Branches}. */
@FunctionalInterface
public interface Search {
    /**
     * Is called first with every branch at the prompt, then whenever all requested work is done. The search is over,
     * and its slots are freed, once it requests no more.
     */
    void resume();

    /**
     * Returns the search that runs some stages in turn, each once the work that the one before has requested is done.
     */
    static Search inTurn(Branches branches, Runnable... stages) {
        Iterator<Runnable> remaining = List.of(stages).iterator();
        return () -> {
            while (remaining.hasNext() && !branches.areBusy()) {
                remaining.next().run();
            }
        };
    }
}
