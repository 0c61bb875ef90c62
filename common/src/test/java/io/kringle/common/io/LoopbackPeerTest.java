package io.kringle.common.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopbackPeerTest {
  private static final String HEADER = "  sl  local_address rem_address   st tx_queue rx_queue\n";
  private static final InetSocketAddress NODE =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0x1B9E);
  private static final InetSocketAddress PEER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0xC000);

  @TempDir Path process;

  private LoopbackPeer lookUp(String table, String rows) throws IOException {
    Files.createDirectory(process.resolve("net"));
    Files.writeString(process.resolve("net/" + table), HEADER + rows);
    Files.writeString(process.resolve("status"), "Name:\tjava\nUid:\t1000\t1000\t1000\t1000\n");
    return LoopbackPeer.of(process, NODE, PEER);
  }

  private static String row(String local, String remote, int uid, int inode) {
    return "   1: %s %s 01 00000000:00000000 00:00000000 00000000  %d        0 %d 1\n"
        .formatted(local, remote, uid, inode);
  }

  @ParameterizedTest
  @CsvSource({"1000, 7, OWN_USER", "0, 7, OWN_USER", "1001, 7, OTHER_USER", "0, 0, GONE"})
  void judgesThePeersSocketAndNotTheNodes(int uid, int inode, LoopbackPeer expected)
      throws IOException {
    String rows =
        row("0100007F:1B9E", "0100007F:C000", 1000, 5)
            + row("0200007F:C000", "0100007F:1B9E", 1000, 6)
            + row("0100007F:C000", "0100007F:1B9E", uid, inode);

    assertThat(lookUp("tcp", rows)).isEqualTo(expected);
  }

  @Test
  void findsIpv4PeerWithAnIpv6Socket() throws IOException {
    String mapped = "0000000000000000FFFF00000100007F";

    assertThat(lookUp("tcp6", row(mapped + ":C000", mapped + ":1B9E", 1001, 7)))
        .isEqualTo(LoopbackPeer.OTHER_USER);
  }

  @Test
  void refusesPeerThatIsNotListed() throws IOException {
    assertThat(lookUp("tcp", row("0100007F:1B9E", "00000000:0000", 1000, 5)).isAdmitted())
        .isFalse();
  }

  @Test
  void admitsEveryoneIfTheSystemListsNoSockets() throws IOException {
    assertThat(lookUp("tcp", "")).isEqualTo(LoopbackPeer.UNKNOWN);
  }

  @Test
  void admitsThisProcess() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket peer = new Socket(server.getInetAddress(), server.getLocalPort())) {
      var node = (InetSocketAddress) server.getLocalSocketAddress();

      assertThat(
              LoopbackPeer.of(node, (InetSocketAddress) peer.getLocalSocketAddress()).isAdmitted())
          .isTrue();
    }
  }
}
