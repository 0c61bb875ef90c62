package io.kringle.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.testing.SimulatedRing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that all mail is sent despite crashes and a network partition. */
@Tag("long")
class MailQueueTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final List<String> sent = new ArrayList<>();

  /** Fails every tenth attempt. */
  private void send(MailQueue.Mail mail) {
    if (mail.to().endsWith("0") && !sent.contains("failed " + mail.to())) {
      sent.add("failed " + mail.to());
      throw new IllegalStateException("the line is busy");
    }
    sent.add(mail.to());
  }

  @Test
  void everyCustomerIsWelcomedAndTheReportComesEachNight() {
    try (SimulatedRing<MailQueue> ring =
        SimulatedRing.builder()
            .nodes(5)
            .seed(3)
            .service(node -> new MailQueue(node, this::send))
            .start()) {
      ring.service(2).reportEveryNight();
      ring.service(1).limitRate();
      ring.run(Duration.ofSeconds(2));
      List<String> welcomed = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        String customer = "customer " + i;
        ring.service(i % 2).welcome(customer).thenAccept(task -> welcomed.add(customer));
        ring.run(Duration.ofMillis(100));
        if (i == 30) {
          ring.crash(4);
        } else if (i == 60) {
          ring.cut(3, 0);
        }
      }
      ring.timeOfDay(Instant.parse("2026-03-29T00:59:30Z"));
      ring.run(MINUTE);
      ring.restart(4);
      ring.heal();
      ring.await(ring::isWhole, MINUTE);
      ring.await(() -> sent.containsAll(welcomed), MINUTE);

      assertThat(welcomed).hasSizeGreaterThan(80);
      assertThat(sent).contains("boss", "failed customer 10");
    }
  }
}
