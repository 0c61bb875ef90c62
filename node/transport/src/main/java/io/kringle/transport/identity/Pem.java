package io.kringle.transport.identity;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes PEM blocks (RFC 7468). */
final class Pem {
  static final String CERTIFICATE = "CERTIFICATE";
  static final String PRIVATE_KEY = "PRIVATE KEY";
  static final String PUBLIC_KEY = "PUBLIC KEY";

  private static final int LINE = 64;
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,64})-----([^-]*)-----END \\1-----");

  private Pem() {}

  record Block(String label, String content) {
    byte[] bytes() {
      return Base64.getDecoder().decode(content);
    }
  }

  static String write(String label, byte[] bytes) {
    String lines = Base64.getMimeEncoder(LINE, "\n".getBytes(US_ASCII)).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  /** Finds all blocks; text between them is ignored. */
  static List<Block> read(String text) {
    List<Block> blocks = new ArrayList<>();
    Matcher matcher = BLOCK.matcher(text);
    while (matcher.find()) {
      blocks.add(new Block(matcher.group(1), matcher.group(2).replaceAll("\\s", "")));
    }
    return blocks;
  }

  /**
   * Returns the content of the first block with a label.
   *
   * @throws IllegalArgumentException if there is none, or it is not Base64
   */
  static byte[] first(String label, String text) {
    return read(text).stream()
        .filter(block -> block.label().equals(label))
        .findFirst()
        .map(Block::bytes)
        .orElseThrow(() -> new IllegalArgumentException("it contains no " + label));
  }
}
