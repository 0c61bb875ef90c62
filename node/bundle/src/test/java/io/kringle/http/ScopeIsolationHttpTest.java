package io.kringle.http;

import static io.kringle.fixtures.GatewayFixture.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.http.route.Route;
import io.kringle.testkit.Await;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Sends every registered route to two rings that differ only outside the prefix of a token. The
 * responses must be equal, apart from versions and times.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class ScopeIsolationHttpTest {
  /** Also a prefix of the names of all dead-letter topics. */
  private static final String PREFIX = "de";

  private static final List<String> OWN = List.of("deal", "demo", "depot");

  /** They sort before, directly before, and after the token's names. */
  private static final List<String> FOREIGN = List.of("alien", "d", "secret");

  /** More than any listing without a {@code limit} returns at a time. */
  private static final int MANY = 210;

  private static final List<String> NAMES = List.of("demo", "dent", "alien", "secret");

  /** The values to try for the parameters that select or position a listing. */
  private static final Map<String, List<String>> GUESSES =
      Map.of(
          "prefix", List.of(PREFIX, "d", "dead-letters/", "dead-letters/crew/alien", "secret"),
          "key", NAMES,
          "after", List.of("a", "b", "dead-letters/crew/alien", "secret"),
          "from", List.of("a", "b", "secret"));

  private static final Pattern VERSIONS_AND_TIMES =
      Pattern.compile(
          String.join(
              "|",
              "\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z",
              "id: [\\w-]{40,}",
              "\"(version|\\w+Millis)\":\\d+",
              "due in [\\w.]+",
              // A task's id begins with the time at which it is due.
              "(?<=\"0-)\\p{XDigit}{21}",
              "127\\.0\\.0\\.1:\\d+"));

  @TempDir Path directory;

  @Test
  void aTokenCannotTellRingsApartThatDifferOnlyOutsideItsPrefixes() throws IOException {
    try (Ring bare = new Ring(directory.resolve("bare"));
        Ring shared = new Ring(directory.resolve("shared"))) {
      FOREIGN.forEach(shared::store);
      shared.crowd();
      OWN.forEach(bare::store);
      OWN.forEach(shared::store);
      bare.awaitCandidates();
      shared.awaitCandidates();

      List<String> differences = new ArrayList<>();
      List<String> paged = new ArrayList<>();
      for (Route route : readsFirst()) {
        for (String target : targets(route)) {
          List<String> expected = bare.pages(route, target);
          List<String> actual = shared.pages(route, target);
          if (!actual.equals(expected)) {
            differences.add(
                "%s %s%n  %s%n  %s%n".formatted(route.method(), target, expected, actual));
          }
          if (expected.size() > 1) {
            paged.add(route.path().toString());
          }
        }
      }

      assertThat(differences).isEmpty();
      assertThat(paged).contains("/v1/kv", "/v1/leases", "/v1/pools", "/v1/queues/{queue}/tasks");
    }
  }

  /** Deletions come last, so that the other routes find something. */
  private static List<Route> readsFirst() {
    List<HttpMethod> order = List.of(HttpMethod.GET, HttpMethod.PUT, HttpMethod.POST);
    return RouteTable.ROUTES.stream()
        .sorted(
            Comparator.comparingInt(
                    (Route route) -> Math.floorMod(order.indexOf(route.method()), 4))
                .thenComparing(Route::isStream))
        .toList();
  }

  /** Returns the path with each name, and with every combination of guesses. */
  private static List<String> targets(Route route) {
    String limit = route.parameters().contains("limit") ? "?limit=1" : "?";
    List<String> targets =
        NAMES.stream()
            .map(name -> route.path().toString().replaceAll("\\{[^}]+}", name) + limit)
            .distinct()
            .collect(Collectors.toCollection(ArrayList::new));
    for (String parameter : route.parameters()) {
      for (String target : List.copyOf(targets)) {
        GUESSES
            .getOrDefault(parameter, List.of())
            .forEach(guess -> targets.add(with(target, parameter, guess)));
      }
    }
    return targets;
  }

  private static String with(String target, String parameter, String value) {
    String others = target.replaceAll("[?&]" + parameter + "=[^&]*$", "");
    String separator = !others.contains("?") ? "?" : others.endsWith("?") ? "" : "&";
    return others + separator + parameter + "=" + URLEncoder.encode(value, UTF_8);
  }

  /** One node, and an administrator's token for {@link #PREFIX}. */
  private static final class Ring implements AutoCloseable {
    private final Kringle node;
    private final String root;
    private final String token;

    Ring(Path data) throws IOException {
      node =
          Kringle.builder()
              .http("127.0.0.1:0")
              .data(data)
              .set("id", "1".repeat(40))
              .set("durability", "os")
              .set("http-gateway.access", "tokens")
              .startAndWait();
      root = Files.readString(data.resolve("admin-token")).strip();
      String grant = "{'name': 't', 'roles': ['admin'], 'keys': ['de'], 'topics': ['de']}";
      token =
          json(succeed("POST", "/v1/tokens", grant.replace('\'', '"')))
              .required("token")
              .asString();
    }

    /** Creates something of every kind. */
    void store(String name) {
      for (String part : List.of(name, name + "2")) {
        succeed("PUT", "/v1/kv/" + part, name);
        succeed("POST", "/v1/queues/" + name + "/tasks?in=1h", part);
        succeed("PUT", "/v1/queues/" + name + "/schedules/" + part + "?every=1h", name);
        succeed("PUT", "/v1/sagas/" + name + "/" + part, name);
        succeed("PUT", "/v1/caches/" + name + "/" + part, name);
        succeed("PUT", "/v1/pools/" + name + "/resources/" + part, "");
      }
      succeed("POST", "/v1/leases/" + name + "?ttl=1h&holder=h", "");
      succeed("POST", "/v1/blobs?name=" + name, name);
      register(name);
      node.singletons().run(name, 1, slot -> () -> {});
      Await.await().until(() -> !node.singletons().list(name, "", 1).await().isEmpty());
      for (String topic : List.of(name, "dead-letters/crew/" + name)) {
        node.topics().publish(topic, new byte[1]).await();
        awaitListed(topic);
      }
    }

    /** Fills the first page of each listing with foreign names. */
    void crowd() {
      List<String> names = IntStream.range(0, MANY).mapToObj(i -> "alien" + i).toList();
      List<CompletionStage<?>> writes = new ArrayList<>();
      for (String name : names) {
        register(name);
        writes.add(node.topics().publish("dead-letters/crew/" + name, new byte[1]));
        writes.add(node.tasks().queue(name, String.class).enqueue(name));
        writes.add(node.sagas().saga(name, String.class).start(name, name));
        writes.forEach(Await::join);
        writes.clear();
      }
      awaitListed("dead-letters/crew/" + names.get(MANY - 1));
    }

    /** A node that has just started a singleton becomes a candidate again only after a while. */
    void awaitCandidates() {
      Await.await()
          .until(() ->
              node.singletons().list(PREFIX, "", OWN.size()).await().stream()
                  .allMatch(singleton -> singleton.candidates() == 1));
    }

    private void awaitListed(String topic) {
      Await.await()
          .until(() ->
              node.topics().list(topic, "").await().topics().stream()
                  .anyMatch(listed -> listed.name().equals(topic)));
    }

    private void register(String name) {
      node.entities()
          .register(
              DurableEntity.of(
                  EntityType.of(name, Long.class, Long.class),
                  Long.class,
                  0L,
                  (state, same, effect) -> effect.reply(same)));
    }

    /** Returns the responses to a request, and to those that follow its cursor. */
    List<String> pages(Route route, String target) {
      if (route.isStream()) {
        return List.of(masked(opening(route, target)));
      }
      List<String> pages = new ArrayList<>();
      Optional<String> next = Optional.of(target);
      while (next.isPresent()) {
        String body = route.method().equals(HttpMethod.GET) ? "" : "1";
        HttpResponse<String> page =
            send(token, route.method().name(), next.get(), body, BodyHandlers.ofString());
        pages.add(masked(page.statusCode() + " " + page.body()));
        next =
            Optional.of(page)
                .filter(response -> route.parameters().contains("after"))
                .flatMap(response -> cursor(json(response)))
                .map(cursor -> with(target, "after", cursor));
      }
      return List.copyOf(pages);
    }

    /** A listing without the field {@code next} continues after its last id. */
    private static Optional<String> cursor(JsonNode page) {
      return Optional.ofNullable(page.get("next"))
          .map(JsonNode::asString)
          .or(() -> page.findValuesAsString("id").stream().reduce((first, second) -> second));
    }

    /** Returns a stream's status, with its error or with the first state of a watch. */
    private String opening(Route route, String target) {
      HttpResponse<Stream<String>> response =
          send(token, route.method().name(), target, "", BodyHandlers.ofLines());
      try (Stream<String> lines = response.body()) {
        boolean ends = response.statusCode() != 200 || route.path().toString().equals("/v1/watch");
        return response.statusCode()
            + (ends ? lines : Stream.<String>empty())
                .takeWhile(line -> !line.equals("event: current"))
                .filter(line -> !line.isEmpty() && !line.startsWith(":"))
                .collect(Collectors.joining(" "));
      }
    }

    private static String masked(String response) {
      return VERSIONS_AND_TIMES.matcher(response).replaceAll("…");
    }

    private HttpResponse<String> succeed(String method, String path, String body) {
      HttpResponse<String> response = send(root, method, path, body, BodyHandlers.ofString());
      assertThat(response.statusCode()).as(path).isBetween(200, 204);
      return response;
    }

    private <T> HttpResponse<T> send(
        String bearer, String method, String path, String body, BodyHandler<T> handler) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path))
              .header("Authorization", "Bearer " + bearer)
              .method(method, BodyPublishers.ofString(body))
              .build();
      return Await.join(GatewayFixture.CLIENT.sendAsync(request, handler));
    }

    @Override
    public void close() {
      node.close();
    }
  }
}
