/**
 * A sandboxed interpreter for the subset of Jinja that chat templates use, with Python's value semantics. A template
 * cannot reach any Java object, file or clock that is not passed to it, and its resource use is bounded.
 */
@NullMarked
package org.waggle.executor.text.jinja;

import org.jspecify.annotations.NullMarked;
