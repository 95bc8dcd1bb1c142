/** Rollout sharing between jobs through a folder: publishing, validating and sampling signed files of groups. */
@NullMarked
package org.waggle.common.swarm;

import org.jspecify.annotations.NullMarked;
