package io.kringle.cli.client;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.http.route.PercentEncoding;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * An HTTP client for one or more nodes of a ring. A request moves on to the next node only if it
 * cannot connect, so no request is executed twice. Thread-safe.
 *
 * <p>Paths are the templates of the routes: each variable, such as {@code {key...:KEY}}, is
 * replaced by the next value, percent-encoded. An empty value is a usage error.
 */
public final class NodeClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final NodeAddresses addresses;
  private final HttpClient http;
  private final Optional<String> token;

  /** Creates a client for plain HTTP without a token. */
  public NodeClient(URI base) {
    this(List.of(base), new NoTlsContext(), Optional.empty());
  }

  NodeClient(List<URI> nodes, SSLContext tls, Optional<String> token) {
    this(
        nodes,
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(tls)
            .connectTimeout(CONNECT_TIMEOUT)
            .build(),
        token);
  }

  private NodeClient(List<URI> nodes, HttpClient http, Optional<String> token) {
    this.addresses = new NodeAddresses(nodes);
    this.http = http;
    this.token = token;
  }

  /** Returns the address of the selected node. */
  public URI base() {
    return addresses.selected();
  }

  /** Returns the number of nodes. */
  public int size() {
    return addresses.all().size();
  }

  /** Returns a client that never leaves the node that is selected now. */
  public NodeClient pinned() {
    return new NodeClient(List.of(base()), http, token);
  }

  /** Selects the next node, for a caller that may safely repeat its request. */
  public void advance() {
    addresses.skip(base());
  }

  public NodeRequest get(String path, String... values) {
    return request("GET", path, values);
  }

  public NodeRequest put(String path, String... values) {
    return request("PUT", path, values);
  }

  public NodeRequest post(String path, String... values) {
    return request("POST", path, values);
  }

  public NodeRequest delete(String path, String... values) {
    return request("DELETE", path, values);
  }

  private NodeRequest request(String method, String template, String... values) {
    StringBuilder path = new StringBuilder(template);
    for (String value : values) {
      int start = path.indexOf("{");
      int end = path.indexOf("}");
      ArgumentChecks.notEmpty(path.substring(start + 1, end).split("[.:]", 2)[0], value);
      path.replace(start, end + 1, PercentEncoding.encode(value));
    }
    return new NodeRequest(http, addresses, method, path.toString())
        .header("Authorization", token.map(text -> "Bearer " + text));
  }
}
