package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.node.spi.observe.HandlerCall;
import io.kringle.samples.TracedProcess.Span;
import io.kringle.testkit.Await;
import io.kringle.testkit.JvmNode;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/guides/tracing.md with the OpenTelemetry SDK. */
@Tag("long")
class TracedOrdersTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String BROWSER = "00f067aa0ba902b7";

  @TempDir Path directory;
  private final List<JvmNode> processes = new ArrayList<>();

  @AfterEach
  void killAll() {
    processes.forEach(JvmNode::kill);
  }

  private JvmNode start(String... arguments) {
    Path log = directory.resolve(arguments[0] + ".log");
    JvmNode node =
        JvmNode.start(log, Await.LIMIT, TracedProcess.class.getName(), List.of(arguments));
    processes.add(node);
    return node;
  }

  private static int post(String server, String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + server + path))
            .headers("traceparent", "00-" + TRACE + "-" + BROWSER + "-01", "baggage", "user=ann")
            .POST(BodyPublishers.ofString("\"order-17\""))
            .build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.discarding()).statusCode();
  }

  /** Draws the descendants of a span. The file has spans in the order of their ends. */
  private static String draw(List<Span> spans, String parent, String indent) {
    return spans.stream()
        .filter(span -> span.parent().equals(parent))
        .sorted(
            Comparator.comparing((Span span) -> span.kind().equals("PRODUCER"))
                .thenComparing(span -> span.error().isEmpty()))
        .map(span ->
            "%-34s %-9s %s"
                    .formatted(indent + span.name(), span.kind(), span.error())
                    .stripTrailing()
                + "\n"
                + draw(spans, span.id(), indent + "  "))
        .collect(Collectors.joining());
  }

  @Test
  void oneRequestIsOneTraceAcrossTwoProcessesAlthoughAServerIsKilled() throws Exception {
    Path file = Files.createFile(directory.resolve("spans"));
    String seed = start("server").listen();
    start("server", seed);
    start("server", seed);
    ObservationRegistry registry = TracedProcess.registry(file);
    try (Kringle shop =
        Kringle.builder().client().seeds(seed).observations(registry).startAndWait()) {
      Await.await()
          .until(() ->
              shop.members().list().await().arcs().stream()
                  .allMatch(arc -> arc.members().size() == 3 && arc.health().equals("ok")));
      TracedOrders.shop(shop);
      assertThat(post(processes.get(0).http(), "/v1/services/checkout/order-17?timeout=30s"))
          .isEqualTo(200);

      String leader = shop.locate("orders").await().replica().leader().orElseThrow();
      processes.stream()
          .filter(server -> server.id().equals(leader))
          .findFirst()
          .orElseThrow()
          .kill();
      Await.await()
          .ignoreExceptions()
          .until(() ->
              shop.members().list().await().arcs().stream()
                  .allMatch(arc -> arc.leader().filter(id -> !id.equals(leader)).isPresent()));
      start(
          "warehouse",
          processes.stream().filter(JvmNode::isAlive).findFirst().orElseThrow().listen(),
          file.toString());

      String guide = Files.readString(Path.of("../docs/guides/tracing.md"));
      String expected = guide.split("```text\n", -1)[1].split("```", -1)[0];
      Await.await()
          .untilAsserted(() -> assertThat(draw(inTrace(file), BROWSER, "")).isEqualTo(expected));

      List<Span> trace = inTrace(file);
      assertThat(trace).hasSize((int) expected.lines().count());
      assertThat(trace)
          .allSatisfy(span ->
              assertThat(span.links())
                  .isEqualTo(span.kind().equals("CONSUMER") ? span.parent() : ""));
      assertThat(trace)
          .extracting(Span::attributes)
          .noneMatch(text -> text.contains("order-17") || text.contains("kringles"))
          .anyMatch(text -> text.contains("messaging.consumer.group.name=shipping"))
          .anyMatch(text -> text.contains("messaging.kringle.attempt=2"));
      Await.await()
          .untilAsserted(() ->
              assertThat(Files.readString(directory.resolve("warehouse.log")))
                  .containsPattern(
                      "a task of queue 'parcels' failed \\(id \\S+, attempt 1, trace "
                          + TRACE
                          + "\\)"));
    }
  }

  private static List<Span> inTrace(Path file) throws IOException {
    return Span.readAll(file).stream().filter(span -> span.trace().equals(TRACE)).toList();
  }

  @Test
  void aTracedGatewayAndAnOutboxContinueTheTraceAndATimerOnlyLinksToIt() throws Exception {
    Path file = Files.createFile(directory.resolve("spans"));
    List<String> traceIds = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = TracedProcess.registry(file);
    registry
        .observationConfig()
        .observationFilter(context -> {
          traceIds.add(context.getOrDefault(HandlerCall.MDC_TRACE, ""));
          return context;
        });
    EntityType<String, String> type = EntityType.of("order", String.class, String.class);
    try (Kringle node =
        Kringle.builder().http("127.0.0.1:0").observations(registry).startAndWait()) {
      node.tasks().queue("mails", String.class).work(mail -> {});
      node.entities()
          .register(
              DurableEntity.of(
                  type,
                  String.class,
                  "",
                  (state, command, effect) ->
                      command.equals("remind")
                          ? effect
                          : effect
                              .enqueue("mails", String.class, "hello")
                              .startTimer("t", Duration.ZERO, "remind")));
      assertThat(post(node.httpEndpoint().orElseThrow(), "/v1/entities/order/17?tell=true"))
          .isEqualTo(204);

      Await.await()
          .untilAsserted(() ->
              assertThat(
                      draw(inTrace(file), BROWSER, "")
                          .replaceAll("(?m)(?<=\\S) {2,}| (?=SERVER)", " "))
                  .isEqualTo(
                      """
                      POST /v1/entities/{type}/{key...} SERVER
                        order/entity CLIENT
                          order/entity SERVER
                            create mails PRODUCER
                              process mails CONSUMER
                            create order PRODUCER
                      """));
      String created =
          inTrace(file).stream()
              .filter(span -> span.name().equals("create order"))
              .findFirst()
              .orElseThrow()
              .id();
      Await.await()
          .untilAsserted(() ->
              assertThat(Span.readAll(file))
                  .anySatisfy(timer -> {
                    assertThat(timer.links()).isEqualTo(created);
                    assertThat(timer.trace()).isNotEqualTo(TRACE).isIn(traceIds);
                  }));
    }
  }
}
