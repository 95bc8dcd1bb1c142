/** Methods for multi-turn agents, and a maze to try them on. */
@NullMarked
package org.waggle.agents;

import org.jspecify.annotations.NullMarked;
