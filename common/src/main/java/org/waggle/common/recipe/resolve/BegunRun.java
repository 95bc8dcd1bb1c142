package org.waggle.common.recipe.resolve;

import java.util.Optional;
import org.waggle.common.warning.Log;

/**
 * A stored run that a user's recipe continues: by resuming it, or with the next run of its series.
 *
 * @param source name of its recipe's file, for messages
 * @param recipe its resolved recipe, as stored
 * @param given the recipe that its user gave; empty if the run did not store that
 * @param log receives a note for each value that is kept although a new run would get another
 */
public record BegunRun(String source, String recipe, Optional<String> given, boolean isOfSeries, Log log) {}
