/** How the nodes of a swarm share their groups, within a run and between jobs. */
@NullMarked
package org.waggle.driver.train.swarm;

import org.jspecify.annotations.NullMarked;
