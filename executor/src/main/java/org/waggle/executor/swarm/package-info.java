/** Selects groups shared by other swarm nodes, and rescores them with the receiver's rewards and policy. */
@NullMarked
package org.waggle.executor.swarm;

import org.jspecify.annotations.NullMarked;
