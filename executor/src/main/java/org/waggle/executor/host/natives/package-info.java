/** Setup shared by the native libraries that Waggle loads through DJL. */
@NullMarked
package org.waggle.executor.host.natives;

import org.jspecify.annotations.NullMarked;
