package io.kringle.transport.tcp.tunnel;

/**
 * The reason why a client could not connect to a node of the ring.
 *
 * @param isConfirmed whether another member has failed to find or dial it too. Otherwise the
 *     failure may lie anywhere on the way
 */
record DialFailure(String reason, boolean isConfirmed) {}
