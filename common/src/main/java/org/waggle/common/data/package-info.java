/**
 * Core value types: problems, completions, groups, training items, seeds and annotations for recipe keys. Has no
 * third-party dependencies at run time.
 */
@NullMarked
package org.waggle.common.data;

import org.jspecify.annotations.NullMarked;
