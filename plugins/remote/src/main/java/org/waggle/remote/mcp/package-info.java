/** Tools of Model Context Protocol servers, through the official Java SDK. */
@NullMarked
package org.waggle.remote.mcp;

import org.jspecify.annotations.NullMarked;
