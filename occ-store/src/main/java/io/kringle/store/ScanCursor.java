package io.kringle.store;

import io.kringle.Names;
import io.kringle.replication.Scan;
import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Encodes a key scan's position (id and UTF-8 key) as URL-safe Base64 (RFC 4648, section 5). */
final class ScanCursor {
  private static final int MAX_LENGTH = 4 * (Id.BYTES + Names.MAX_BYTES) / 3 + 1;

  private ScanCursor() {}

  static String write(Scan.Position position) {
    byte[] key = position.key().getBytes(StandardCharsets.UTF_8);
    byte[] all =
        ByteBuffer.allocate(Id.BYTES + key.length).put(position.id().toBytes()).put(key).array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(all);
  }

  /** Decodes a cursor. Returns empty if {@link #write} cannot have produced it. */
  static Optional<Scan.Position> parse(String text) {
    if (text.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    try {
      byte[] all = Base64.getUrlDecoder().decode(text);
      if (all.length < Id.BYTES) {
        return Optional.empty();
      }
      ByteBuffer key = ByteBuffer.wrap(all, Id.BYTES, all.length - Id.BYTES);
      return Optional.of(
          new Scan.Position(
              Id.fromBytes(all, 0), StandardCharsets.UTF_8.newDecoder().decode(key).toString()));
    } catch (IllegalArgumentException | CharacterCodingException notOurs) {
      return Optional.empty();
    }
  }
}
