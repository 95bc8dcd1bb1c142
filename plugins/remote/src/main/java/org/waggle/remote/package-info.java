/** Environments that run in a server: OpenEnv and MCP. */
@NullMarked
package org.waggle.remote;

import org.jspecify.annotations.NullMarked;
