/** The persistent state of a run: its folder, checkpoints, lease and ledger. */
@NullMarked
package org.waggle.common.checkpoint;

import org.jspecify.annotations.NullMarked;
