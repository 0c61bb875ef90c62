package io.kringle.transport.tcp.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Result;
import io.kringle.common.io.ClientNetwork;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class MemberLookupsTest {
  private static final Id LEAF = Id.ofKey("leaf");

  private final MemberLookups lookups =
      new MemberLookups(
          (id, done) -> done.accept(Result.ok(new Peer(id, new Endpoint("member", 1), 1))),
          LEAF::equals,
          () -> 0);

  private boolean finds(Id id, int host) throws UnknownHostException {
    AtomicBoolean isFound = new AtomicBoolean();
    InetAddress client = InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host});
    lookups.find(id, ClientNetwork.of(client), result -> isFound.set(result.isOk()));
    return isFound.get();
  }

  private int flood(int host) throws UnknownHostException {
    int found = 0;
    for (int i = 0; i < 1_000; i++) {
      found += finds(Id.ofKey(host + "/" + i), host) ? 1 : 0;
    }
    return found;
  }

  @Test
  void anAddressGetsHalfOfTheLookupsAndLeavesAreAlwaysFound() throws UnknownHostException {
    assertThat(flood(1)).isEqualTo(100);
    assertThat(flood(2)).isEqualTo(100);
    assertThat(flood(3)).isZero();
    assertThat(finds(LEAF, 1)).isTrue();
  }
}
