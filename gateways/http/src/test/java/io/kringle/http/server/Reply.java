package io.kringle.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A response, as its client would read it. */
public record Reply(Response response) {
  public int status() {
    return response.status();
  }

  public String text() {
    return new String(response.body(), UTF_8);
  }

  public JsonNode json() {
    return new ObjectMapper().readTree(response.body());
  }

  public ResponseStream stream() {
    return response.stream().orElseThrow();
  }

  /** Sends everything that the stream has now, and returns it. */
  public String drain() {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (var part = stream().next(); part.isPresent(); part = stream().next()) {
      text.writeBytes(part.get().text());
      part.get().sent().run();
    }
    return text.toString(UTF_8);
  }

  public void assertProblem(int status, String detail) {
    assertThat(status()).as(text()).isEqualTo(status);
    assertThat(json().path("detail").asString()).contains(detail);
  }
}
