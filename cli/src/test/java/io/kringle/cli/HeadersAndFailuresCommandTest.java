package io.kringle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Headers;
import io.kringle.Kringle;
import io.kringle.NonRetryableException;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the commands that send headers, and that show failures and slow operations. */
@Isolated("it looks at what commands print")
@Tag("integration")
class HeadersAndFailuresCommandTest {
  private static final String HEADER = " --header Tenant=a,b+c%d --header n=1";
  private static final Headers HEADERS = Headers.of(Map.of("tenant", "a,b+c%d", "n", "1"));

  private final Kringle node = Kringle.builder().name("lone").http("127.0.0.1:0").startAndWait();

  @AfterEach
  void close() {
    node.close();
  }

  private String run(int exit, String arguments) {
    StringWriter err = new StringWriter();
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      String line = arguments + " --node http://" + node.httpEndpoint().orElseThrow();
      assertThat(
              Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), line.split(" ")))
          .as("%s", err)
          .isEqualTo(exit);
    } finally {
      System.setOut(before);
    }
    return printed.toString(UTF_8) + err;
  }

  @Test
  void aDeadLetterAndADeadTaskShowWhenWhereAndWhy() {
    node.topics()
        .join(
            "orders",
            "billing",
            message -> {
              throw new IllegalStateException("no account");
            },
            GroupOptions.DEFAULT.maxAttempts(1).retryDelay(Duration.ofMillis(1)))
        .await();
    node.tasks()
        .queue("mails", byte[].class)
        .work(task -> {
          throw new NonRetryableException("no mailbox");
        });
    run(Exit.DONE, "publish orders hello" + HEADER);
    String id = run(Exit.DONE, "task add mails hello" + HEADER).strip();
    String worker = "worker: node " + node.id().substring(0, 8);

    Await.await()
        .untilAsserted(() ->
            assertThat(run(Exit.DONE, "topic dead-letters orders billing"))
                .startsWith("1\thello\n")
                .contains(
                    "published: 20",
                    "failed: 20",
                    worker,
                    "IllegalStateException: no account",
                    "header: tenant=a,b+c%d"));
    Await.await()
        .untilAsserted(() ->
            assertThat(run(Exit.DONE, "task show mails " + id))
                .contains(
                    "dead",
                    "enqueued: 20",
                    "ended: 20",
                    worker,
                    "reason: no mailbox",
                    "header: tenant=a,b+c%d"));
    assertThat(run(Exit.DONE, "topic describe orders"))
        .containsPattern("DEAD LETTERS\nbilling .* 1\n");
  }

  @Test
  void callsCommandsAndSagasGetTheHeaders() {
    List<Headers> seen = new CopyOnWriteArrayList<>();
    node.services()
        .service("echo", byte[].class, byte[].class)
        .handle((request, call) -> new byte[seen.add(call.headers()) ? 1 : 0]);
    node.entities()
        .register(
            DurableEntity.of(
                EntityType.of("sum", Long.class, Long.class),
                Long.class,
                0L,
                (sum, amount, effect) -> {
                  seen.add(effect.headers());
                  return effect;
                }));

    run(Exit.DONE, "call echo k 1" + HEADER);
    run(Exit.DONE, "entity tell sum k 1" + HEADER);
    run(Exit.DONE, "saga start trip t1 1" + HEADER);

    assertThat(seen).containsExactly(HEADERS, HEADERS);
    assertThat(run(Exit.DONE, "saga show trip t1")).contains("header: n=1");
    assertThat(run(Exit.USAGE, "publish orders hello --header tenant")).contains("name=value");
  }

  @Test
  void aSlowCallIsListed() {
    node.services()
        .service("quotes", byte[].class, byte[].class)
        .handle(request -> {
          node.clock().sleep(Duration.ofMillis(50));
          return request;
        });
    run(Exit.DONE, "call quotes ann 1");

    assertThat(run(Exit.DONE, "slow"))
        .startsWith("TIME")
        .containsPattern("\\d+ms +\\d+ms +0ms +lone +lone +call +services/quotes/ann");
  }
}
