package org.waggle.common.weights;

/**
 * Where a tensor is in a local file, which can be memory-mapped.
 *
 * @param file the operating system's path
 * @param fileBytes size of the file
 * @param begin the tensor's first byte in the file, a multiple of its type's width
 * @param dtype F32, BF16 or F16
 */
public record FileRegion(String file, long fileBytes, long begin, Dtype dtype) {}
