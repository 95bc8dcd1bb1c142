package org.waggle.driver.dataset.source;

/**
 * A data file, as the snapshot's manifest records it.
 *
 * @param path its URI
 * @param bytes its length
 * @param modified last modification, in milliseconds since 1970
 */
public record SourceFile(String path, long bytes, long modified) {}
