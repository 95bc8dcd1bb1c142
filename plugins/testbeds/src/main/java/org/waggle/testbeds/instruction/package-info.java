/** Instruction following with verifiable pass-or-fail constraints. */
@NullMarked
package org.waggle.testbeds.instruction;

import org.jspecify.annotations.NullMarked;
