/** Runs tiny models on a device, and compares the results with the CPU's. */
@org.jspecify.annotations.NullMarked
package org.waggle.executor.model.selftest;
