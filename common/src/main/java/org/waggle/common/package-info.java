/**
 * Code shared by driver and executors: value types, recipes, extension points and codecs. Uses neither Spark nor
 * tensors.
 */
@NullMarked
package org.waggle.common;

import org.jspecify.annotations.NullMarked;
