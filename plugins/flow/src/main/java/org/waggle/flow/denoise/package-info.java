/** Denoising as generation: one step is a token, and the attachments of a completion define its log-probabilities. */
@NullMarked
package org.waggle.flow.denoise;

import org.jspecify.annotations.NullMarked;
