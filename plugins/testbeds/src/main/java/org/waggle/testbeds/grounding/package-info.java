/** Text-only visual grounding: locating labelled boxes on a character grid. */
@NullMarked
package org.waggle.testbeds.grounding;

import org.jspecify.annotations.NullMarked;
