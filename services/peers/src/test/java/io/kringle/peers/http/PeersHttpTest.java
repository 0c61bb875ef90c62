package io.kringle.peers.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.PeerMessage;
import io.kringle.fixtures.GatewayFixture;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The routes of peers, on a real node. */
@Tag("integration")
final class PeersHttpTest extends GatewayFixture {
  @Test
  void aPeerIsRememberedListedAndForgotten() {
    String path = "/v1/peers/" + "a".repeat(40);

    assertThat(send(at(path).PUT(BodyPublishers.noBody())).statusCode()).isEqualTo(204);
    assertThat(send(at("/v1/peers")).body()).contains("a".repeat(40), "\"none\"");
    assertThat(send(at(path).DELETE()).statusCode()).isEqualTo(204);
    assertThat(send(at(path).DELETE()).statusCode()).isEqualTo(404);
    assertThat(send(at("/v1/peers/bob").DELETE()).statusCode()).isEqualTo(400);
  }

  @Test
  void aRequestReachesTheHandlerOfAClient() {
    try (Kringle client = Kringle.builder().client().seeds(node.endpoint()).startAndWait()) {
      assertThat(request(client).statusCode()).isEqualTo(404);

      client.peers().onRequest(PeerMessage::payload);

      assertThat(request(client).body()).isEqualTo("ping");
    }
  }

  private static HttpResponse<String> request(Kringle to) {
    return send(at("/v1/peers/" + to.id() + "/requests").POST(BodyPublishers.ofString("ping")));
  }
}
