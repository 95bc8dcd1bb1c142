/** The Python script that started a run: calls to its reward functions, and the weights that it may ask for. */
@NullMarked
package org.waggle.driver.train.script;

import org.jspecify.annotations.NullMarked;
