package io.kringle.blobs.messages;

import io.kringle.KringleBlobs;
import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/**
 * The length of a blob, its piece size, and the SHA-256 of each piece. Instances are immutable.
 *
 * <p>The encoding is the length (8 bytes), the piece size (4 bytes), both big-endian, and the
 * hashes in order. The length determines the piece size, so equal content has one id.
 *
 * <p>The manifest of a small blob may also carry the content, which follows the hashes and is no
 * part of the id. A node that has such a manifest needs no download.
 */
public final class Manifest {
  /** The length of a piece's hash in bytes. */
  public static final int HASH_BYTES = 32;

  /** The maximum size of a piece in bytes. */
  public static final int MAX_PIECE_SIZE = 16 << 20;

  /** The maximum number of pieces of a blob. */
  public static final int MAX_PIECES = (int) (KringleBlobs.MAX_LENGTH / MAX_PIECE_SIZE);

  /** The maximum length of a blob whose manifest carries its content; less than one piece. */
  public static final int MAX_INLINE_BYTES = 4 << 10;

  private static final int MIN_PIECE_SIZE = 16 << 10;
  private static final int HEADER = Long.BYTES + Integer.BYTES;

  /** With fewer pieces, the time that one piece needs to reach all nodes delays the whole swarm. */
  private static final int TARGET_PIECES = 1024;

  private final byte[] encoded;
  private final long length;
  private final int pieceSize;
  private final BlobId id;

  /** The verified content; empty unless this manifest carries it. */
  private final byte[] inline;

  private Manifest(byte[] encoded, long length, byte[] inline) {
    this.inline = inline;
    this.encoded = encoded;
    this.length = length;
    this.pieceSize = pieceSizeFor(length);
    this.id = BlobId.fromBytes(Sha256.newDigest().digest(encoded));
  }

  /**
   * Creates a manifest from the concatenated hashes of the pieces.
   *
   * @throws IllegalArgumentException if the length is out of range or does not match the hashes
   */
  public static Manifest of(long length, byte[] hashes) {
    if (hashes.length != piecesFor(length) * HASH_BYTES) {
      throw new IllegalArgumentException("the number of hashes does not match the blob's length");
    }
    ByteBuffer out = ByteBuffer.allocate(HEADER + hashes.length);
    out.putLong(length).putInt(pieceSizeFor(length)).put(hashes);
    return new Manifest(out.array(), length, new byte[0]);
  }

  /**
   * Decodes an untrusted manifest, with or without content.
   *
   * @throws IllegalArgumentException if the bytes are not the manifest of the expected blob
   */
  public static Manifest decode(BlobId expected, byte[] bytes) {
    if (bytes.length >= HEADER) {
      long length = ByteBuffer.wrap(bytes).getLong();
      int end = Math.min(bytes.length, HEADER + piecesFor(length) * HASH_BYTES);
      Manifest manifest = of(length, Arrays.copyOfRange(bytes, HEADER, end));
      if (manifest.id.equals(expected) && Arrays.equals(manifest.encoded, 0, end, bytes, 0, end)) {
        return end == bytes.length
            ? manifest
            : manifest.withContent(Arrays.copyOfRange(bytes, end, bytes.length));
      }
    }
    throw new IllegalArgumentException("the manifest does not match the blob id " + expected);
  }

  /**
   * Returns this manifest with the content of its blob.
   *
   * @throws IllegalArgumentException if the bytes are not the content, or the blob cannot be inline
   */
  public Manifest withContent(byte[] content) {
    byte[] copy = content.clone();
    if (!canBeInline() || copy.length != length || !matches(0, Sha256.newDigest().digest(copy))) {
      throw new IllegalArgumentException("the content does not match the blob id " + id);
    }
    return new Manifest(encoded, length, copy);
  }

  /** Returns a manifest that is cheap to keep in memory. */
  public Manifest withoutContent() {
    return inline.length == 0 ? this : new Manifest(encoded, length, new byte[0]);
  }

  /** Returns whether the blob has content, and so little that its manifest can carry it. */
  public boolean canBeInline() {
    return length > 0 && length <= MAX_INLINE_BYTES;
  }

  /** Returns the only piece of the blob, if this manifest carries it. */
  public Optional<ByteBuffer> content() {
    return inline.length == 0 ? Optional.empty() : Optional.of(ByteBuffer.wrap(inline.clone()));
  }

  /** Returns the piece size for a blob: a power of two from 16 KiB to 16 MiB. */
  public static int pieceSizeFor(long length) {
    if (length < 0 || length > KringleBlobs.MAX_LENGTH) {
      throw new IllegalArgumentException("a blob has at most 64 GiB, not " + length + " bytes");
    }
    long size = Long.highestOneBit(length / TARGET_PIECES);
    return (int) Math.max(MIN_PIECE_SIZE, Math.min(MAX_PIECE_SIZE, size));
  }

  /** Returns the number of pieces of a blob with the given length. */
  public static int piecesFor(long length) {
    int size = pieceSizeFor(length);
    return (int) ((length + size - 1) / size);
  }

  public BlobId id() {
    return id;
  }

  public long length() {
    return length;
  }

  public int pieceSize() {
    return pieceSize;
  }

  public int pieces() {
    return (encoded.length - HEADER) / HASH_BYTES;
  }

  /** Returns the position of a piece's first byte in the blob. */
  public long offset(int piece) {
    return (long) Objects.checkIndex(piece, pieces()) * pieceSize;
  }

  /** Returns the length of a piece; only the last piece may be shorter than the piece size. */
  public int pieceLength(int piece) {
    return (int) Math.min(pieceSize, length - offset(piece));
  }

  /** Returns whether a hash is that of the given piece. */
  public boolean matches(int piece, byte[] hash) {
    int from = HEADER + Objects.checkIndex(piece, pieces()) * HASH_BYTES;
    return Arrays.equals(encoded, from, from + HASH_BYTES, hash, 0, hash.length);
  }

  /** Returns the encoding, which has at most 129 KiB. */
  public byte[] encode() {
    return ByteBuffer.allocate(encoded.length + inline.length).put(encoded).put(inline).array();
  }
}
