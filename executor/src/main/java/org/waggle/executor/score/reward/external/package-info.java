/**
 * User-supplied rewards: Java classes, Python functions and HTTP servers. {@link PythonAdapter}, {@link AdaptedPython}
 * and {@link PythonProgram} are for jobs, and are here because compiled plugins link to them.
 */
@NullMarked
package org.waggle.executor.score.reward.external;

import org.jspecify.annotations.NullMarked;
