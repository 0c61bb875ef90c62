package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.Kringle;
import io.kringle.SingletonOptions;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The commands that inspect leases and manage pools. */
@Isolated("it replaces a standard stream")
@Tag("integration")
class LeaseCommandTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static Kringle node;

  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() {
    node = Kringle.builder().http("127.0.0.1:0").startAndWait();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private int run(String line) {
    String[] words = line.replaceFirst("( -- |$)", " --node " + endpoint() + "$1").split(" ", -1);
    return Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), words);
  }

  private static String endpoint() {
    return node.httpEndpoint().orElseThrow();
  }

  private String output(String line) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      assertThat(run(line)).as("%s", err).isEqualTo(Exit.DONE);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }

  @Test
  void leasesAreListedAndRevoked() {
    long token = node.leases().acquireDetached("mail", "anna", TTL, Duration.ZERO).await().token();

    assertThat(output("lease list ma"))
        .matches("mail: held by anna, token " + token + ", age 0:\\d\\d:\\d\\d, ttl 1h\\R");
    assertThat(output("lease list --json"))
        .contains("\"holder\":\"anna\",\"node\":\"" + node.id() + "\",\"token\":" + token);
    assertThat(run("lease revoke mail " + (token + 1))).isEqualTo(Exit.FAILED);
    output("lease revoke mail");
    assertThat(output("lease show mail")).contains(", revoked");
    assertThat(run("lease show free")).isEqualTo(Exit.NOT_FOUND);
    assertThat(run("lease revoke free")).isEqualTo(Exit.NOT_FOUND);
  }

  @Test
  void poolsAreChangedAndListed() {
    output("pool add ips a b c");
    output("pool remove ips c");
    long token = node.leases().pool("ips").acquireDetached("bo", TTL, TTL).await().token();

    assertThat(output("pool list").lines())
        .satisfiesExactly(
            held -> assertThat(held).startsWith("ips: a: held by bo, token " + token),
            free -> assertThat(free).isEqualTo("ips: b: free"));
    output("lease revoke ips " + token);
    assertThat(output("pool list ips --json")).contains("\"revoked\":true").hasLineCount(2);
  }

  @Test
  void runReportsWhyItHasNoLease() {
    node.leases().acquireDetached("taken", "cy", TTL, Duration.ZERO).await();

    assertThat(run("lease run taken --wait 0s -- true")).isEqualTo(Exit.LEASE_TAKEN);
    assertThat(run("lease run taken --wait 50ms -- true")).isEqualTo(Exit.LEASE_TAKEN);
    assertThat(run("lease run other --ttl 0s -- true")).isEqualTo(Exit.USAGE);
    assertThat(run("lease run other -- no-such-program")).isEqualTo(Exit.USAGE);
    assertThat(run("lease run empty --pool -- true")).isEqualTo(Exit.FAILED);
    assertThat(err.toString())
        .contains("did not become free within 50ms", "between 1s and 24h", "has no resources");
  }

  @Test
  void theSlotsOfSingletonsAreListed() {
    SingletonOptions options = SingletonOptions.DEFAULT.withTtl(TTL);
    node.singletons().run("poller", 1, options, slot -> () -> {});
    node.singletons().run("trainer", 1, options.withTag("gpu"), slot -> () -> {});

    Await.await()
        .untilAsserted(() ->
            assertThat(output("singleton list"))
                .matches(
                    "poller #0: held by "
                        + node.members().self().name()
                        + ", token \\d+, age 0:\\d\\d:\\d\\d, ttl 1h\\R"
                        + "trainer #0: no instance, 0 nodes ready\\R"));
  }
}
