package org.waggle.common.swarm;

/**
 * A peer's group, known so far only from a folder listing.
 *
 * @param file path of its file
 * @param name the parsed file name
 * @param bytes the listed file size
 * @param index index of the group in the file, from 0
 */
record Offer(String file, OfferName name, long bytes, int index) {}
