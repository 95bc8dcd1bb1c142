/** Hugging Face Hub ids, the local cache, downloads by {@code huggingface_hub}, and the executors' copies. */
@NullMarked
package org.waggle.executor.host.hub;

import org.jspecify.annotations.NullMarked;
