package org.waggle.driver.observe.status;

import java.util.List;

/**
 * What a client says about the run that it submits.
 *
 * @param owner a user name, which nothing verifies; may be empty
 * @param priority a run trains before those with a lower one
 */
public record Labels(String owner, List<String> tags, int priority) {
    /** The labels of a run that was given none. */
    public static final Labels NONE = new Labels("", List.of(), 0);
}
