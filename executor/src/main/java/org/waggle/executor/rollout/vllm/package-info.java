/** Rollouts from vLLM servers: loading and verifying policy versions, sampling and failover. */
@NullMarked
package org.waggle.executor.rollout.vllm;

import org.jspecify.annotations.NullMarked;
