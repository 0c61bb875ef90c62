package io.kringle.cli.client;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.http.route.PercentEncoding;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * An HTTP client for one or more nodes of a ring. A request moves on to the next node only if it
 * cannot connect, so no request is executed twice. Thread-safe.
 *
 * <p>Paths are the templates of the routes: each variable, such as {@code {key...:KEY}}, is
 * replaced by the next value, percent-encoded. An empty value is a usage error.
 */
public final class NodeClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final List<URI> nodes;
  private final AtomicReference<URI> selected;
  private final HttpClient http;
  private final Bearer bearer;

  /** Creates a client for plain HTTP without a token. */
  public NodeClient(URI base) {
    this(List.of(base), Optional.empty(), new Bearer(Optional.empty(), Optional.empty()));
  }

  NodeClient(List<URI> nodes, Optional<SSLContext> tls, Bearer bearer) {
    this(nodes, httpClient(tls), bearer);
  }

  private NodeClient(List<URI> nodes, HttpClient http, Bearer bearer) {
    this.nodes = nodes.stream().distinct().toList();
    this.selected = new AtomicReference<>(nodes.get(0));
    this.http = http;
    this.bearer = bearer;
  }

  private static HttpClient httpClient(Optional<SSLContext> tls) {
    HttpClient.Builder http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    if (tls.isPresent()) {
      return http.sslContext(tls.get()).build();
    }
    // Plain HTTP never uses these stubs. Without them the JDK would load all trusted certificates,
    // which takes a third of the time of a short command.
    SSLContext none = new SSLContext(null, null, "none") {};
    return http.sslContext(none).sslParameters(new SSLParameters()).build();
  }

  /** Returns the address of the selected node. */
  public URI base() {
    return Objects.requireNonNull(selected.get());
  }

  /** Returns the number of nodes. */
  public int size() {
    return nodes.size();
  }

  /** Returns the addresses of all nodes. */
  public List<URI> nodes() {
    return nodes;
  }

  Bearer bearer() {
    return bearer;
  }

  HttpClient http() {
    return http;
  }

  /** Returns a client that never leaves the node that is selected now. */
  public NodeClient pinned() {
    return pinnedTo(base());
  }

  /** Returns a client for one of the {@link #nodes}. */
  public NodeClient pinnedTo(URI node) {
    return new NodeClient(List.of(node), http, bearer);
  }

  /** Returns a client for the other nodes, of which there must be one. */
  public NodeClient without(List<URI> some) {
    return new NodeClient(
        nodes.stream().filter(node -> !some.contains(node)).toList(), http, bearer);
  }

  /** Selects the next node, for a caller that may safely repeat its request. */
  public void advance() {
    skip(base());
  }

  /** Returns the node after another one, and selects it unless the selection has moved on. */
  URI skip(URI failed) {
    URI next = nodes.get((nodes.indexOf(failed) + 1) % nodes.size());
    selected.compareAndSet(failed, next);
    return next;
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
    return new NodeRequest(this, method, path.toString());
  }
}
