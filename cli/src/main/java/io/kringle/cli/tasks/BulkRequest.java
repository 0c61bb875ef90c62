package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A request about many tasks. It has no timeout, since its duration depends on their number. */
final class BulkRequest {
  private BulkRequest() {}

  static HttpResponse<byte[]> send(ClientOptions node, String method, String path)
      throws InterruptedException {
    NodeClient http = node.connect();
    return http.send(
        http.endless(path).method(method, HttpRequest.BodyPublishers.noBody()).build());
  }

  /** Sends a request, and prints the count that the response has in a field. */
  static int count(ClientOptions node, String method, String path, String field)
      throws InterruptedException {
    JsonNode result = NodeClient.json(NodeClient.expect(send(node, method, path), 200));
    System.out.println(
        node.json()
            ? result.toString()
            : field + " " + Plural.of(result.path(field).asLong(), "task"));
    return Exit.DONE;
  }
}
