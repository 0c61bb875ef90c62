package io.kringle;

/**
 * The progress of a blob's download.
 *
 * @param bytes the number of verified bytes that this node has
 * @param length the length of the blob in bytes
 */
public record BlobProgress(long bytes, long length) {}
