package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.HttpNode;
import io.kringle.cli.client.NodeAddress;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Plural;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A request about many tasks. It has no timeout, since its duration depends on their number. */
final class BulkRequest {
  private BulkRequest() {}

  static HttpResponse<byte[]> send(NodeAddress node, String method, String path)
      throws InterruptedException {
    HttpNode http = node.connect();
    return http.send(
        http.endless(path).method(method, HttpRequest.BodyPublishers.noBody()).build());
  }

  /** Sends a request, and prints the count that the response has in a field. */
  static int count(NodeAddress node, String method, String path, String field)
      throws InterruptedException {
    JsonNode result = HttpNode.json(HttpNode.expect(send(node, method, path), 200));
    System.out.println(
        node.json()
            ? result.toString()
            : field + " " + Plural.of(result.path(field).asLong(), "task"));
    return Exit.DONE;
  }
}
