/** Models as recipes name them: folders in Hugging Face layout, adapters, and random ones. */
@NullMarked
package org.waggle.executor.model;

import org.jspecify.annotations.NullMarked;
