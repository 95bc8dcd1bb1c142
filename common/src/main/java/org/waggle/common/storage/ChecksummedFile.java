package org.waggle.common.storage;

import java.io.Serializable;

/**
 * The size and checksum that verify a file, such as a checkpoint shard.
 *
 * @param path relative to the owning folder, separated by {@code /}
 * @param sha256 64 lowercase hexadecimal digits
 */
public record ChecksummedFile(String path, long bytes, String sha256) implements Serializable {}
