/** A synthetic tool-calling task with one correct list of calls per request, and its partial-credit reward. */
@NullMarked
package org.waggle.testbeds.tool;

import org.jspecify.annotations.NullMarked;
