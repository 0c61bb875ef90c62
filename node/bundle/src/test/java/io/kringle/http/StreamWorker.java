package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;

/** A client that does work of a node over a stream, event by event. */
final class StreamWorker implements AutoCloseable {
  private static final HttpClient CLIENT = GatewayTest.CLIENT;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Kringle node;
  private final BufferedReader lines;
  private final String answers;

  StreamWorker(Kringle node, String path) {
    this.node = node;
    HttpResponse<InputStream> stream =
        Await.join(CLIENT.sendAsync(at(path).build(), BodyHandlers.ofInputStream()));
    assertThat(stream.statusCode()).isEqualTo(200);
    lines = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8));
    answers = next().path("answers").asText();
  }

  private HttpRequest.Builder at(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path));
  }

  /** The data of the next event, with its {@code event} and its {@code number}. */
  JsonNode next() {
    String id = "";
    String type = "";
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("id: ")) {
          id = line.substring(4);
        } else if (line.startsWith("event: ")) {
          type = line.substring(7);
        } else if (line.startsWith("data: ")) {
          ObjectNode data = (ObjectNode) JSON.readTree(line.substring(6));
          return data.put("number", id).put("event", type);
        }
      }
    } catch (IOException lost) {
      throw new AssertionError("the stream broke off", lost);
    }
    throw new AssertionError("the stream has ended");
  }

  /** Answers a request, and returns what the node says to that. */
  HttpResponse<String> tell(JsonNode request, String more, byte[] body) {
    String path = answers + "/" + request.path("number").asText() + more;
    return Await.join(
        CLIENT.sendAsync(
            at(path).POST(BodyPublishers.ofByteArray(body)).build(), BodyHandlers.ofString()));
  }

  int answer(JsonNode request, String more, String body) {
    return tell(request, more, body.getBytes(StandardCharsets.UTF_8)).statusCode();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
