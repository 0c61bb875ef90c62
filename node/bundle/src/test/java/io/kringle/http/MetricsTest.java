package io.kringle.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Registration;
import io.kringle.fixtures.GatewayFixture;
import io.kringle.testkit.Await;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What {@code promtool check metrics} looks at, and that docs/reference/monitoring.md lists what
 * there is.
 */
@Tag("integration")
final class MetricsTest extends GatewayFixture {
  private static final Pattern ROW = Pattern.compile("\\| `(kringle\\.[a-z.]+)` \\| .+ \\|");

  /** Prometheus' base units are seconds, bytes, ratio, …: these are none, nor are short forms. */
  private static final Set<String> NO_UNITS =
      Set.of(
          "milliseconds",
          "microseconds",
          "nanoseconds",
          "minutes",
          "hours",
          "days",
          "weeks",
          "kilobytes",
          "megabytes",
          "gigabytes",
          "bits",
          "millis",
          "nanos",
          "percent",
          "s",
          "ms",
          "us",
          "ns",
          "sec",
          "b",
          "kb",
          "mb",
          "gb",
          "m",
          "h",
          "d");

  private Map<String, String> families(String metrics) {
    Map<String, String> types = new LinkedHashMap<>();
    metrics
        .lines()
        .filter(line -> line.startsWith("# TYPE "))
        .map(line -> line.split(" "))
        .forEach(words -> types.put(words[2], words[3]));
    return types;
  }

  private String scrape() {
    send(at("/v1/kv/a").PUT(BodyPublishers.ofString("v")));
    get("/v1/kv/a");
    get("/v1/kv/none");
    get("/v1/kv");
    put("/v1/caches/c/a", "v");
    byte[] request = "x".getBytes(StandardCharsets.UTF_8);
    EntityType<Long, Long> type = EntityType.of("echo", Long.class, Long.class);
    Registration hosted =
        node.entities()
            .register(
                DurableEntity.of(
                    type, Long.class, 0L, (state, same, effect) -> effect.reply(same)));
    try (hosted;
        var offered = node.services().service("echo").handle((same, context) -> same)) {
      assertThat(offered).isNotNull();
      Await.join(
          node.services()
              .service("echo")
              .call("k", request, CallOptions.timeout(Duration.ofSeconds(60))));
      node.entities().of(type).ref("k").ask(1L).await();
      return Await.await()
          .until(() -> get("/metrics").body(), text -> text.contains("kringle_entities_active{"));
    }
  }

  @Test
  void theNamesAndHelpTextsAreAsPrometheusWantsThem() {
    String metrics = scrape();
    Map<String, String> families = families(metrics);
    assertThat(families).hasSizeGreaterThan(60);
    families.forEach((name, type) -> {
      assertThat(metrics).contains("# HELP " + name + " ");
      assertThat(name).matches("[a-z][a-z0-9_]*");
      assertThat(name.endsWith("_total")).as(name).isEqualTo(type.equals("counter"));
      assertThat(name).doesNotMatch(".*_(count|sum|bucket|gauge|counter|histogram)");
      assertThat(name.split("_")).as(name).doesNotContainAnyElementsOf(NO_UNITS);
    });
    assertThat(metrics.lines().filter(line -> line.matches("# HELP \\S+ *"))).isEmpty();
  }

  @Test
  void operationsTheJvmAndTheProcessAreMeasured() {
    assertThat(scrape())
        .contains(
            "kringle_operation_seconds_bucket{operation=\"get\",origin=\"member\",outcome=\"ok\",resource=\"\",le=\"0.001\"}")
        .contains(
            "kringle_operation_seconds_count{operation=\"put\",origin=\"member\",outcome=\"ok\",resource=\"\"}")
        .contains(
            "kringle_operation_seconds_count{operation=\"scan\",origin=\"member\",outcome=\"ok\",resource=\"\"}")
        .contains(
            "kringle_operation_seconds_count{operation=\"ask\",origin=\"member\",outcome=\"ok\",resource=\"")
        .contains(
            "kringle_operation_seconds_count{operation=\"entity\",origin=\"member\",outcome=\"ok\",resource=\"")
        .contains("kringle_http_requests_seconds_bucket")
        .contains("kringle_replication_unserved 0.0")
        .contains("kringle_replication_unserved_longest_seconds 0.0")
        .contains("kringle_replication_lag_entries 0.0")
        .contains("jvm_memory_used_bytes")
        .contains("jvm_threads_live_threads")
        .contains("process_uptime_seconds")
        .contains("process_files_open_files");
  }

  @Test
  void documentedMetricsMatchExportedMetrics() throws IOException {
    Set<String> documented = new TreeSet<>();
    for (String line : Files.readAllLines(root().resolve("docs/reference/monitoring.md"))) {
      Matcher row = ROW.matcher(line);
      if (row.matches()) {
        documented.add(row.group(1).replace('.', '_'));
      }
    }
    Set<String> present = new LinkedHashSet<>();
    for (String family : families(scrape()).keySet()) {
      if (family.startsWith("kringle_") && !family.endsWith("_max")) {
        String plain = family.replaceFirst("_total$", "");
        present.add(
            List.of(
                        "kringle_operation_seconds",
                        "kringle_http_requests_seconds",
                        "kringle_storage_fsync_seconds")
                    .contains(plain)
                ? plain.replaceFirst("_seconds$", "")
                : plain);
      }
    }
    // This node has no directory, certificate or consumer group. OperatingANodeTest has them.
    present.addAll(
        List.of(
            "kringle_storage_syncs",
            "kringle_storage_cache_misses",
            "kringle_storage_cache_miss_seconds",
            "kringle_storage_blocking_reads",
            "kringle_storage_disk_free_bytes",
            "kringle_certificate_expiry_timestamp_seconds",
            "kringle_topics_group_dead_letters",
            "kringle_topics_group_lag"));

    assertThat(documented).containsExactlyInAnyOrderElementsOf(present);
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(here.resolve(".mvn"))) {
      here = here.getParent();
    }
    return here;
  }
}
