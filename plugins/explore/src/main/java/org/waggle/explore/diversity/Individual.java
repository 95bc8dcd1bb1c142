package org.waggle.explore.diversity;

import java.io.Serializable;

/**
 * A controller, and what its episode gave.
 *
 * @param reward the undiscounted return
 * @param image empty unless the behavior space is learned
 */
record Individual(double[] genome, double reward, double[] behavior, float[] image) implements Serializable {}
