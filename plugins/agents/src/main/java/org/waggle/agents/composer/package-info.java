/** Gates the rewards of an episode by priority. */
@NullMarked
package org.waggle.agents.composer;

import org.jspecify.annotations.NullMarked;
