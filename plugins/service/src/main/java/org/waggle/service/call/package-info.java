/**
 * What Python may ask of the JVM, in a classic session or through Spark Connect. {@code Gateway} is the entry.
 *
 * <p>The call {@code files.read}, for example, runs {@code FileCalls.read}. Spark Connect may repeat a request, which
 * {@code ConnectSource} runs only once. Besides these calls, Py4J starts classic sessions and carries the stages of JVM
 * pipelines.
 */
@NullMarked
package org.waggle.service.call;

import org.jspecify.annotations.NullMarked;
