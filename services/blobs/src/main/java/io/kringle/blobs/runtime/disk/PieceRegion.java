package io.kringle.blobs.runtime.disk;

import java.nio.file.Path;

/**
 * The place of a verified piece on disk, from which it can be sent without copying.
 *
 * @param path the file, which disappears if the blob is deleted or evicted
 * @param position the offset of the piece in the file
 * @param length in bytes
 */
public record PieceRegion(Path path, long position, int length) {}
