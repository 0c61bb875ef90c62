package io.kringle.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.kringle.http.model.HttpJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class PagerTest {
  public record Page(List<String> items, Optional<String> next) {}

  private static final List<Page> PAGES =
      List.of(
          new Page(List.of("a", "b"), Optional.of("x")),
          new Page(List.of("c"), Optional.of("y")),
          new Page(List.of("d"), Optional.empty()));

  private final List<String> requests = new CopyOnWriteArrayList<>();

  @Test
  void followsTheCursorToTheLastPage() throws IOException {
    assertThat(read(Page::next, pager -> pager)).containsExactly("a", "b", "c", "d");
    assertThat(requests).containsExactly("/", "/?after=x", "/?after=y");
  }

  @Test
  void requestsNoMoreItemsThanTheLimit() throws IOException {
    assertThat(read(Page::next, pager -> pager.limit(3, 2, Page::items))).hasSize(3);
    assertThat(requests).containsExactly("/?limit=2", "/?after=x&limit=1");
  }

  @Test
  void continuesAfterTheLastItemUntilAPageIsShort() throws IOException {
    assertThat(read(page -> Pager.afterLast(page.items(), 2, item -> item), pager -> pager))
        .containsExactly("a", "b", "c");
    assertThat(requests).containsExactly("/", "/?after=b");
  }

  private List<String> read(
      Function<Page, Optional<String>> next, UnaryOperator<Pager<Page>> options)
      throws IOException {
    Iterator<Page> pages = PAGES.iterator();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(HttpJson.write(pages.next()));
          }
        });
    server.start();
    try {
      var node = new NodeClient(URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
      List<String> items = new ArrayList<>();
      options
          .apply(new Pager<>(() -> node.get("/"), Page.class, next))
          .forEach(page -> items.addAll(page.items()));
      return items;
    } finally {
      server.stop(0);
    }
  }
}
