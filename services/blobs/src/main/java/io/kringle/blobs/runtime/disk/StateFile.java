package io.kringle.blobs.runtime.disk;

import io.kringle.blobs.messages.Manifest;
import io.kringle.common.io.Logs;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * Stores the flags of a blob's local copy: one byte each for the format version, "durable",
 * "pinned", "synced" and "provisional", then one byte per piece. The two values of a mark differ in
 * four bits and neither is zero, so a flipped bit or a lost block never reads as the other value.
 * All methods block.
 */
record StateFile(Path path, Manifest manifest) {
  static final int DURABLE = 1;
  static final int PINNED = 2;
  static final int SYNCED = 3;
  static final int PROVISIONAL = 4;
  static final int PIECES = 5;

  private static final byte VERSION = 1;
  private static final byte YES = 'y';
  private static final byte NO = 'n';

  /**
   * Returns the marks by their index, and repairs the file. A damaged mark of a piece is rebuilt
   * from the data, and a damaged reason to keep the copy is assumed to hold.
   */
  BitSet load(Path data) {
    byte[] stored = FileIo.readSmall(path);
    boolean isWhole = stored.length == size() && stored[0] == VERSION;
    boolean isDamaged = false;
    long dataBytes = data.toFile().length();
    BitSet marks = new BitSet();
    for (int index = DURABLE; index < size(); index++) {
      int piece = index - PIECES;
      boolean isKnown = isWhole && (stored[index] == YES || stored[index] == NO);
      isDamaged |= !isKnown;
      if (piece < 0) {
        marks.set(index, isKnown ? stored[index] == YES : index == DURABLE || index == PINNED);
      } else if (manifest.offset(piece) + manifest.pieceLength(piece) <= dataBytes) {
        marks.set(
            index,
            isKnown ? stored[index] == YES : FileIo.matches(data, manifest, piece, (at, b) -> {}));
      }
    }
    // Data that was written after its marks must be hashed again before the ring counts on it.
    if (marks.nextClearBit(PIECES) < size() || isOlderThan(data)) {
      marks.clear(SYNCED);
    }
    if (isDamaged) {
      Logs.get(StateFile.class)
          .warn(
              "{} was damaged or missing, and is rebuilt; the copy now counts as {}",
              path,
              marks.get(PINNED)
                  ? "pinned, until you unpin it"
                  : marks.get(DURABLE) ? "durable" : "cached");
    }
    FileIo.repair(path, encode(marks));
    return marks;
  }

  private int size() {
    return PIECES + manifest.pieces();
  }

  private byte[] encode(BitSet marks) {
    byte[] state = new byte[size()];
    state[0] = VERSION;
    for (int index = DURABLE; index < state.length; index++) {
      state[index] = marks.get(index) ? YES : NO;
    }
    return state;
  }

  void save(BitSet marks) {
    FileIo.write(path, 0, ByteBuffer.wrap(encode(marks)));
  }

  void set(int index, boolean value) {
    FileIo.write(path, index, ByteBuffer.wrap(new byte[] {value ? YES : NO}));
  }

  /** Returns whether the data was written after the last change of a mark. */
  boolean isOlderThan(Path data) {
    return data.toFile().lastModified() > path.toFile().lastModified();
  }
}
