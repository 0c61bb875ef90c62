package io.kringle.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityBacklog;
import io.kringle.EntityEffect;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.ServiceException;
import io.kringle.cli.support.Exit;
import io.kringle.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the commands that call and list entities. */
@Isolated("it looks at what commands print")
@Tag("integration")
class EntityCommandTest {
  private static final EntityType<Long, Long> SUM = EntityType.of("sum", Long.class, Long.class);
  private static final EntityType<Long, Long> ABSENT =
      EntityType.of("absent", Long.class, Long.class);

  private static String run(Kringle node, int exit, String arguments) {
    StringWriter err = new StringWriter();
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      String line = arguments + " --node http://" + node.httpEndpoint().orElseThrow();
      int actual =
          Main.execute(new PrintWriter(err, true), new PrintWriter(err, true), line.split(" "));
      assertThat(actual).as("%s", err).isEqualTo(exit);
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8).strip();
  }

  /** Zero sends a message that cannot be delivered, and a negative amount starts a timer. */
  private static EntityEffect<Long, Long, Long> add(
      Long sum, Long amount, EntityEffect<Long, Long, Long> effect) {
    if (amount > 100) {
      throw new ServiceException("too-much", 100);
    }
    if (amount < 0) {
      return effect.startTimer("later", Duration.ofHours(1), -amount);
    }
    return amount == 0
        ? effect.send(ABSENT, "k", sum)
        : effect.persist(sum + amount).reply(sum + amount);
  }

  @Test
  void entitiesAreCalledAndListedAndAStuckOneAppearsInTheStatus() {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      assertThat(run(node, Exit.DONE, "entity list")).isEqualTo("no entity types");
      run(node, Exit.NOT_FOUND, "entity ask sum a 1");
      node.entities().register(DurableEntity.of(SUM, Long.class, 0L, EntityCommandTest::add));

      assertThat(run(node, Exit.DONE, "entity tell sum a 2")).isEqualTo("handled");
      assertThat(run(node, Exit.DONE, "entity ask sum a 3 --idempotency-key x")).isEqualTo("5");
      assertThat(run(node, Exit.DONE, "entity ask sum a 3 --idempotency-key x --json"))
          .contains("\"type\":\"sum\"", "\"value\":5");
      assertThat(run(node, Exit.SERVICE_ERROR, "entity ask sum a 101")).isEqualTo("100");
      run(node, Exit.USAGE, "entity ask sum a many");
      assertThat(run(node, Exit.DONE, "entity list")).containsPattern("\nsum +1 +1 +1 +0 +0");
      assertThat(run(node, Exit.DONE, "entity list --json"))
          .startsWith("{\"types\":[{\"name\":\"sum\",\"hosts\":1,");

      assertThat(run(node, Exit.DONE, "entity tell sum b 0 --json"))
          .isEqualTo("{\"handled\":true}");
      // A ring of one node is always degraded.
      Await.await()
          .untilAsserted(
              () -> assertThat(run(node, Exit.FAILED, "status")).contains("is stuck", "absent"));
    }
  }

  @Test
  void timersAndMessagesAreListedAndDroppedAndEntitiesArePurged() {
    try (Kringle node = Kringle.builder().http("127.0.0.1:0").startAndWait()) {
      node.entities().register(DurableEntity.of(SUM, Long.class, 0L, EntityCommandTest::add));
      for (String command : List.of("a/1 0", "a/1 0", "a/1 -7", "b 1", "c -1")) {
        run(node, Exit.DONE, "entity tell sum " + command);
      }
      List<EntityBacklog.Message> messages =
          node.entities().backlog("sum", "a/1").await().messages();
      long first = messages.get(0).id();

      assertThat(run(node, Exit.DONE, "entity backlog sum a/1"))
          .containsPattern("\nlater .* 7\n")
          .containsPattern("\n" + first + " +entity +absent +k ");
      assertThat(run(node, Exit.DONE, "entity backlog sum a/1 --json"))
          .contains("\"id\":\"" + first + "\"", "\"command\":{\"value\":\"7\"}");
      run(node, Exit.FAILED, "entity drop-message sum a/1 " + messages.get(1).id());
      run(node, Exit.DONE, "entity drop-message sum a/1 " + first);
      run(node, Exit.NOT_FOUND, "entity drop-message sum a/1 " + first);
      run(node, Exit.DONE, "entity drop-timer sum a/1 later");
      run(node, Exit.NOT_FOUND, "entity drop-timer sum a/1 later");
      run(node, Exit.DONE, "entity purge sum a/1");
      run(node, Exit.NOT_FOUND, "entity purge sum a/1");
      assertThat(run(node, Exit.DONE, "entity backlog sum a/1"))
          .contains("no timers", "no messages");
      assertThat(run(node, Exit.DONE, "entity purge-type sum")).isEqualTo("2 purged");
    }
  }
}
