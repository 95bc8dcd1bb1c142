/** The client for JSON over HTTP, with retries and size limits. */
@NullMarked
package org.waggle.executor.call.http;

import org.jspecify.annotations.NullMarked;
