package io.kringle.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bound on the memory of responses that clients do not read. */
class ResponseMemoryTest {
  private static final int MEBIBYTE = 1 << 20;
  private static final long LATER = ResponseMemory.PATIENCE.toNanos() + 1;

  private final ResponseMemory memory = new ResponseMemory(MEBIBYTE);

  private static List<Integer> statuses(TestServer server, String request) throws IOException {
    return TestServer.statuses(server.connect(request + " HTTP/1.1|Host: a|Connection: close||"));
  }

  @Test
  void aClientThatDoesNotReadStopsOnlyLargeResponses() throws IOException {
    try (TestServer server = new TestServer(10, TestServer.NEVER, TestServer.NEVER)) {
      Socket slow = server.connect("GET /large HTTP/1.1|Host: a||");
      assertThat(slow.getInputStream().read()).isEqualTo('H');

      assertThat(statuses(server, "GET /large")).containsExactly(503);
      assertThat(statuses(server, "POST /large")).containsExactly(504);
      assertThat(statuses(server, "GET /small")).containsExactly(200);
    }
  }

  @Test
  void anArrayCountsOnceUntilItsLastHolderLetsGo() {
    List<byte[]> shared = List.of(new byte[MEBIBYTE]);
    ResponseMemory.Account one = memory.open();
    ResponseMemory.Account two = memory.open();
    assertThat(one.hold(shared)).isTrue();
    assertThat(two.hold(shared)).isTrue();

    one.close();
    assertThat(memory.open().hold(List.of(new byte[MEBIBYTE]))).isFalse();
    two.close();
    assertThat(memory.open().hold(List.of(new byte[2 * MEBIBYTE]))).as("a sole holder").isTrue();
  }

  @Test
  void aSlowClientIsStalledOnlyWhileMemoryIsShort() {
    ResponseMemory.Account slow = memory.open();
    slow.hold(List.of(new byte[MEBIBYTE / 8]));
    assertThat(slow.isStalled(0, 0)).isFalse();
    assertThat(slow.isStalled(LATER, 1)).isFalse();

    memory.open().hold(List.of(new byte[MEBIBYTE / 2]));
    assertThat(slow.isStalled(LATER, 1)).isTrue();
    assertThat(slow.isStalled(LATER, ResponseMemory.MIN_PROGRESS)).isFalse();
  }

  @Test
  void oneTokenCannotTakeAllOfTheMemory() {
    List<ResponseMemory.Account> first = fill("first");
    assertThat(first).hasSize(24);
    assertThat(fill("second")).hasSize(6);
    assertThat(fill("")).as("without a token").hasSize(2);

    first.forEach(ResponseMemory.Account::close);
    assertThat(fill("first")).hasSize(18);
  }

  /** Holds responses of a 32nd of the memory each, until one is refused. */
  private List<ResponseMemory.Account> fill(String token) {
    List<ResponseMemory.Account> accounts = new ArrayList<>();
    while (true) {
      ResponseMemory.Account next = memory.open();
      next.chargeTo(token);
      if (!next.hold(List.of(new byte[MEBIBYTE / 32]))) {
        return accounts;
      }
      accounts.add(next);
    }
  }
}
