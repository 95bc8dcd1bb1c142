/** PEFT's file format: the configuration and the tensors of a LoRA adapter. */
@NullMarked
package org.waggle.executor.model.peft;

import org.jspecify.annotations.NullMarked;
