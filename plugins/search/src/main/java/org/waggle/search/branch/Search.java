package org.waggle.search.branch;

import java.util.Iterator;
import java.util.List;

/** The search for some completions of one request, as a state machine over its {@link Branches}. */
@FunctionalInterface
public interface Search {
    /**
     * Advances the search. It is called first with every branch at the end of the prompt, then whenever all requested
     * work is done. If a call requests no more work, the search ends and its slots are freed.
     */
    void resume();

    /**
     * Returns a search that runs the stages in order. Each stage starts once the previous stage's requested work is
     * done.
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
