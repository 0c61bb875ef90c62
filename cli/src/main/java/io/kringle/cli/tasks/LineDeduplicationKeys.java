package io.kringle.cli.tasks;

import io.kringle.cli.load.Occurrences;
import io.kringle.cli.support.CommandFailure;
import io.kringle.common.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Derives a deduplication key for each line of a task file, so that loading the file again adds no
 * duplicate tasks. The file is loaded under a name. A key depends on the name, the content of the
 * line and the number of equal lines before it, but not on its position: a file may be edited and
 * loaded again.
 */
final class LineDeduplicationKeys {
  private static final int KEY_BYTES = 16;

  private final byte[] name;
  private final MessageDigest sha256 = Sha256.newDigest();
  private final Occurrences lines = new Occurrences();

  LineDeduplicationKeys(String name) {
    this.name = (name.length() + ":" + name).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the key of the next line.
   *
   * @throws CommandFailure after {@link Occurrences#MAX_DISTINCT} lines
   */
  String next(byte[] line) {
    sha256.update(name);
    byte[] digest = sha256.digest(line);
    int occurrence = lines.add(ByteBuffer.wrap(digest).getLong());
    if (occurrence == 0) {
      throw CommandFailure.failed(
          "--unique supports at most "
              + Occurrences.MAX_DISTINCT
              + " distinct lines; split the file");
    }
    return HexFormat.of().formatHex(digest, 0, KEY_BYTES) + "-" + occurrence;
  }
}
