package io.kringle.cli.client;

import io.kringle.cli.support.ArgumentChecks;
import io.kringle.http.route.PercentEncoding;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * An HTTP client for one node. Thread-safe.
 *
 * <p>Paths are templates as in {@code docs/http.md}: each {@code {name}} is replaced by the next
 * value, percent-encoded. An empty value is a usage error.
 */
public final class NodeClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final URI base;
  private final HttpClient http;
  private final Optional<String> token;

  /** Creates a client for plain HTTP without a token. */
  public NodeClient(URI base) {
    this(base, new NoTlsContext(), Optional.empty());
  }

  NodeClient(URI base, SSLContext tls, Optional<String> token) {
    this.base = base;
    this.token = token;
    this.http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(tls)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();
  }

  public URI base() {
    return base;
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
      ArgumentChecks.notEmpty(path.substring(start + 1, end), value);
      path.replace(start, end + 1, PercentEncoding.encode(value));
    }
    return new NodeRequest(http, base, method, path.toString())
        .header("Authorization", token.map(text -> "Bearer " + text));
  }
}
