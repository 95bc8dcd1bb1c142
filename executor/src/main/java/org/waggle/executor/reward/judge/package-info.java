/** Models that judge. */
@org.jspecify.annotations.NullMarked
package org.waggle.executor.reward.judge;
