package io.kringle.common.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells who is at the other end of a TCP connection within this machine, as far as Linux says. */
public enum LoopbackPeer {
  /** The user of this process, or root, who can read its files anyway. */
  OWN_USER,
  OTHER_USER,
  /** The peer has closed its socket, which then has no user. */
  GONE,
  /** The system does not list its sockets. */
  UNKNOWN;

  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final String IPV4_IN_IPV6 = "00000000000000000000ffff";
  private static final int UID_COLUMN = 7;
  private static final int INODE_COLUMN = 9;

  /** The kernel may skip a socket while others open or close. */
  private static final int ATTEMPTS = 3;

  /** Looks the peer up, which takes some milliseconds. */
  public static LoopbackPeer of(InetSocketAddress local, InetSocketAddress remote) {
    return of(Path.of("/proc/self"), local, remote);
  }

  static LoopbackPeer of(Path process, InetSocketAddress local, InetSocketAddress remote) {
    List<Path> tables =
        Stream.of("net/tcp", "net/tcp6").map(process::resolve).filter(Files::exists).toList();
    List<String> ends =
        Stream.of(false, true).map(maps -> text(remote, maps) + " " + text(local, maps)).toList();
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        for (Path table : tables) {
          Optional<String[]> row = find(table, ends.stream().map(it -> ": " + it).toList());
          if (row.isPresent()) {
            return of(process, row.get());
          }
        }
      }
      for (Path table : tables) {
        if (find(table, List.of(": ")).isPresent()) {
          return GONE;
        }
      }
      return UNKNOWN;
    } catch (IOException | UncheckedIOException unreadable) {
      // A lack of descriptors, which a stranger can cause, must admit nobody.
      return GONE;
    }
  }

  private static LoopbackPeer of(Path process, String[] row) throws IOException {
    if (row[INODE_COLUMN].equals("0")) {
      return GONE;
    }
    String own = find(process.resolve("status"), List.of("Uid:")).orElseThrow()[2];
    return row[UID_COLUMN].equals(own) || row[UID_COLUMN].equals("0") ? OWN_USER : OTHER_USER;
  }

  /** Returns the columns of the first line that has one of these texts. */
  private static Optional<String[]> find(Path file, List<String> texts) throws IOException {
    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> texts.stream().anyMatch(line::contains))
          .findFirst()
          .map(line -> line.strip().split("\\s+"));
    }
  }

  /** The kernel prints an address as 32-bit words in the machine's byte order. */
  private static String text(InetSocketAddress end, boolean mapsToIpv6) {
    byte[] bytes = end.getAddress().getAddress();
    if (mapsToIpv6 && bytes.length == Integer.BYTES) {
      bytes = HEX.parseHex(IPV4_IN_IPV6 + HEX.formatHex(bytes));
    }
    ByteBuffer words = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    StringBuilder text = new StringBuilder();
    while (words.hasRemaining()) {
      text.append(HEX.toHexDigits(words.getInt()));
    }
    return text + ":" + HEX.toHexDigits((short) end.getPort());
  }

  /** Whether a node that serves only its own user may serve this peer. */
  public boolean isAdmitted() {
    return this == OWN_USER || this == UNKNOWN;
  }
}
