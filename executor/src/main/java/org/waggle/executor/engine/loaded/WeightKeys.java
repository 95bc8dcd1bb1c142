package org.waggle.executor.engine.loaded;

import java.util.function.BiFunction;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * How the script of the tuned or the general path takes its weights.
 *
 * @param key returns a tensor's key in the extras, given its index in {@link ParameterLayout#groups} and the group's
 *     first parameter
 * @param expandsMapped whether a frozen matrix of another dtype stays mapped, and is converted on each use
 */
public record WeightConvention(BiFunction<Integer, Parameter, String> key, boolean expandsMapped) {}
