/** The client of OpenEnv's WebSocket protocol. */
@NullMarked
package org.waggle.remote.openenv;

import org.jspecify.annotations.NullMarked;
