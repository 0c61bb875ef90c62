package io.kringle.calls.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.kringle.CallOptions;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleService;
import io.kringle.ServiceException;
import io.kringle.common.io.Logs;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.fixtures.StreamWorker;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Expected errors of services, between handlers and callers in Java and over HTTP. */
@Isolated("it reads the log")
@Tag("integration")
final class ServiceErrorsTest extends GatewayFixture {
  private static final CallOptions MINUTE = CallOptions.timeout("1m");

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.kringle.handlers");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  record Shortage(int available) {}

  @BeforeEach
  void captureLog() {
    log.start();
    logger.setLevel(Level.TRACE);
    Logs.flush();
    logger.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  private static KringleService<Integer, String> service(String name) {
    return node.services().service(name, Integer.class, String.class);
  }

  private static ServiceException errorOf(KringleFuture<?> call) {
    Throwable thrown = catchThrowable(call::await);
    assertThat(thrown).isInstanceOf(ServiceException.class);
    return (ServiceException) thrown;
  }

  private static double count(String metric) {
    return get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith("kringle_service_" + metric + "_total"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  @Test
  void anErrorReachesCallersAsItselfAndIsNotTreatedAsABug() {
    double errors = count("errors");
    double failures = count("failures");
    service("stock")
        .handle(count -> {
          throw new ServiceException("out-of-stock", new Shortage(2));
        });

    ServiceException error = errorOf(service("stock").call("rye", 3, MINUTE));
    assertThat(error.kind()).isEqualTo(KringleException.Kind.SERVICE_ERROR);
    assertThat(error.code()).isEqualTo("out-of-stock");
    assertThat(error.body(Shortage.class)).isEqualTo(new Shortage(2));
    assertThat(error).hasStackTraceContaining("anErrorReachesCallersAsItself");
    assertThatThrownBy(() -> error.body(Integer.class))
        .isInstanceOf(KringleException.class)
        .hasMessageContaining("invalid error body");

    HttpResponse<String> response =
        send(at("/v1/services/stock/rye?timeout=50s").POST(BodyPublishers.ofString("3")));
    assertProblem(response, 422);
    assertThat(json(response).path("type").asString()).isEqualTo("urn:kringle:service-error");
    assertThat(json(response).path("code").asString()).isEqualTo("out-of-stock");
    assertThat(json(response).path("value").asString()).isEqualTo("{\"available\":2}");

    Logs.flush();
    assertThat(log.list).isEmpty();
    assertThat(count("errors")).isEqualTo(errors + 2);
    assertThat(count("failures")).isEqualTo(failures);
    assertThat(get("/metrics").body()).contains("outcome=\"service_error\"");
  }

  @Test
  void aDeduplicatedCallReplaysAnErrorThatAHandlerPassedOn() {
    AtomicInteger handled = new AtomicInteger();
    service("inner")
        .handle(count -> {
          throw new ServiceException("sold-out", new Shortage(handled.incrementAndGet()));
        });
    service("outer")
        .deduplicated(Duration.ofHours(1))
        .handleAsync((count, call) -> service("inner").call("rye", count, MINUTE));
    for (int i = 0; i < 2; i++) {
      ServiceException error =
          errorOf(service("outer").call("rye", 3, MINUTE.idempotencyKey("order")));
      assertThat(error.code()).isEqualTo("sold-out");
      assertThat(error.body(Shortage.class)).isEqualTo(new Shortage(1));
    }
  }

  @Test
  void aMalformedCodeOrBodyIsABug() {
    double failures = count("failures");
    service("bad-code")
        .handle(count -> {
          throw new ServiceException("x".repeat(65));
        });
    service("bad-body")
        .handle(count -> {
          throw new ServiceException("odd", new Object());
        });
    service("large")
        .handle(count -> {
          throw new ServiceException("large", new byte[ServiceException.MAX_BODY_BYTES + 1]);
        });
    for (String name : List.of("bad-code", "bad-body", "large")) {
      assertThatThrownBy(service(name).call("rye", 3, MINUTE)::await)
          .isInstanceOfSatisfying(
              KringleException.class,
              failure -> assertThat(failure.kind()).isEqualTo(KringleException.Kind.REFUSED));
    }
    Logs.flush();
    assertThat(log.list).hasSize(3);
    assertThat(count("failures")).isEqualTo(failures + 3);
  }

  @Test
  void aHandlerOverHttpReportsAnError() throws IOException {
    try (StreamWorker worker = new StreamWorker(node, "/v1/services/remote")) {
      KringleFuture<String> call = service("remote").call("rye", 3, MINUTE);
      JsonNode request = worker.next();
      for (String invalid :
          List.of("?error=", "?error=a%20b", "?error=a&failed", "?failed&no-retry")) {
        assertThat(worker.answer(request, invalid, "")).as(invalid).isEqualTo(400);
      }
      assertThat(
              worker
                  .tell(request, "?error=a", new byte[ServiceException.MAX_BODY_BYTES + 1])
                  .statusCode())
          .isEqualTo(413);
      assertThat(worker.answer(request, "?error=sold-out", "{\"available\":0}")).isEqualTo(204);
      assertThat(errorOf(call).code()).isEqualTo("sold-out");
      assertThat(errorOf(call).body(Shortage.class)).isEqualTo(new Shortage(0));
    }
  }
}
