package io.kringle.replication;

/**
 * Identifies a command to a replicated service across its retries, so that it runs once.
 *
 * @param session drawn at random; it has one command in flight at a time
 * @param sequence rises with each command of the session
 */
public record CommandId(long session, long sequence) {}
