/** Letter-string tasks with a known gold reward, for studying optimization against a learned reward model. */
@NullMarked
package org.waggle.testbeds.letter;

import org.jspecify.annotations.NullMarked;
