package io.kringle.replication.messages.stored;

import io.kringle.ring.Message;

/**
 * Marks a key range (arc) that is about to merge with its neighbour, and so takes no writes.
 *
 * @param with number of the other arc
 * @param term the only term of the left arc whose leader may commit the merge
 */
public record Merging(long with, long term) implements Message {}
