/** The settings and commands that messages name, and each interface's words for them. */
@NullMarked
package org.waggle.common.message;

import org.jspecify.annotations.NullMarked;
