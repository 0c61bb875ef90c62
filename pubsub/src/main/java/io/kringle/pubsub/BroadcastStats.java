package io.kringle.pubsub;

/**
 * What a node has had to do with messages to all of the ring, since its start.
 *
 * @param received messages that it heard
 * @param forwarded messages sent on to others
 * @param duplicates times that it was told what it had heard
 * @param dropped messages that it did not hear for lack of room to remember them
 */
public record BroadcastStats(long received, long forwarded, long duplicates, long dropped) {}
