package io.kringle;

/**
 * Reports whether a write to the store took effect, and the key's resulting version.
 *
 * @param written whether the write took effect; false if its condition did not hold
 * @param version the key's version after the write, or its current version if the condition did not
 *     hold; 0 if the key was never written
 * @param present whether the key has a value at that version
 * @param created whether the write took effect on a key that had no value
 */
public record WriteResult(boolean written, long version, boolean present, boolean created) {}
