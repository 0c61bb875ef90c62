package io.kringle.replication.messages;

import io.kringle.ring.Message;

/**
 * An arc is about to be merged with another, so that it takes no writes.
 *
 * @param with number of the other arc
 * @param term of the left one of both, in which its leader may merge them; no other leader may
 */
public record Merging(long with, long term) implements Message {}
