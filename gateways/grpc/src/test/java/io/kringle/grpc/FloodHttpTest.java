package io.kringle.grpc;

import static io.kringle.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The route that sends a message to the flooding mesh. */
@Tag("integration")
final class FloodHttpTest extends GatewayFixture {
  private static HttpResponse<String> flood(String query, byte[] body) {
    return send(at("/v1/flood" + query).POST(BodyPublishers.ofByteArray(body)));
  }

  @Test
  void aFloodReachesTheTopicWithItsDeadline() {
    List<Flood> heard = new CopyOnWriteArrayList<>();
    FloodMesh.of(node).subscribe(heard::add).await();
    // Real time: the bounds enclose the call, however long it takes.
    long before = Instant.now().getEpochSecond();

    assertThat(flood("?ttl=1h", new byte[] {'h', 'i'}).statusCode()).isEqualTo(200);

    await().until(() -> !heard.isEmpty());
    assertThat(heard.get(0).message()).isEqualTo("hi");
    assertThat(heard.get(0).ttl().orElseThrow() - 3600)
        .isBetween(before, Instant.now().getEpochSecond());
  }

  @Test
  void invalidFloodsAreRefused() {
    assertProblem(flood("?ttl=25h", new byte[1]), 400);
    assertProblem(flood("", new byte[] {(byte) 0xFF}), 400);
    assertProblem(flood("", new byte[Flood.MAX_MESSAGE_BYTES + 1]), 413);
    assertProblem(
        send(at("/v1/flood").header("Content-Encoding", "gzip").POST(BodyPublishers.ofString("x"))),
        415);
  }
}
