package org.waggle.explore.diversity;

import java.io.Serializable;

/**
 * A controller's genome with the results of its episode.
 *
 * @param reward the undiscounted return
 * @param image empty unless the behavior space is learned
 */
record Individual(double[] genome, double reward, double[] behavior, float[] image) implements Serializable {}
