/** Control environments with numeric observations: the user's, in Python or Java, and small built-in ones. */
@NullMarked
package org.waggle.explore.environment;

import org.jspecify.annotations.NullMarked;
