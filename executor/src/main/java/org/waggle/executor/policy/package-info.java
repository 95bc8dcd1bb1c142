/** Loaded policies on executors. Each version is opened once and shared by all lanes of a JVM. */
@NullMarked
package org.waggle.executor.policy;

import org.jspecify.annotations.NullMarked;
