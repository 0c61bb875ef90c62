package io.kringle.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.World;
import io.kringle.testkit.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A line for each event, a line a second of one kind, and nothing of it is anybody else's line. */
final class EventLogTest {
  private final List<String> lines = new ArrayList<>();
  private final Simulation simulation = new Simulation(1, message -> message);
  private final EventLog log = new EventLog(world(), lines::add);

  private World world() {
    List<World> made = new ArrayList<>();
    simulation.start(
        new Peer(Id.ofKey("node"), new Endpoint("node", 1), 1),
        world -> {
          made.add(world);
          return new Deaf();
        });
    return made.get(0);
  }

  private static final class Deaf implements Inbound {
    @Override
    public void received(Peer from, Message message) {}

    @Override
    public void unreachable(Peer peer, String reason) {}

    @Override
    public void contactFailed(Endpoint endpoint, String reason) {}
  }

  @Test
  void limitsEachEventKindToOneLinePerSecondAndMarksDelay() {
    log.add(Event.of("leader-elected").with("arc", 1));
    log.add(Event.of("leader-elected").with("arc", 2));
    log.add(Event.of("leader-elected").with("arc", 3));
    log.add(Event.of("node-dead").with("node", "a"));
    assertThat(lines).containsExactly("leader-elected arc=1", "node-dead node=a");

    simulation.run(Duration.ofMillis(999));
    assertThat(lines).hasSize(2);
    simulation.run(Duration.ofMillis(2));
    assertThat(lines).hasSize(3).last().isEqualTo("leader-elected arc=2 late=1.0s");
    simulation.run(Duration.ofSeconds(1));
    assertThat(lines).hasSize(4).last().isEqualTo("leader-elected arc=3 late=2.0s");
    simulation.run(Duration.ofSeconds(1));
    log.add(Event.of("leader-elected").with("arc", 4));
    assertThat(lines).hasSize(5).last().isEqualTo("leader-elected arc=4");
  }

  @Test
  void keepsOrderOfEventsForSameArc() {
    log.add(Event.of("arc-unavailable").with("arc", 1));
    log.add(Event.of("arc-unavailable").with("arc", 2));
    log.add(Event.of("arc-available").with("arc", 2));
    log.add(Event.of("arc-available").with("arc", 1));
    assertThat(lines).containsExactly("arc-unavailable arc=1", "arc-available arc=1");

    simulation.run(Duration.ofMillis(1_001));
    assertThat(lines.subList(2, lines.size()))
        .containsExactly("arc-unavailable arc=2 late=1.0s", "arc-available arc=2 late=1.0s");
  }

  @Test
  void suppressesAndCountsExcessEvents() {
    for (int i = 0; i < 1_000; i++) {
      log.add(Event.of("connection-refused").with("remote", i));
    }
    simulation.run(Duration.ofMinutes(2));

    assertThat(lines).hasSize(33);
    assertThat(lines.get(1)).isEqualTo("connection-refused remote=1 late=1.0s suppressed=967");
    assertThat(lines.get(2)).isEqualTo("connection-refused remote=2 late=2.0s");
  }

  @Test
  void flushWritesDelayedEventsImmediately() {
    log.add(Event.of("leader-stepped-down").with("arc", 1));
    log.add(Event.of("leader-stepped-down").with("arc", 2));
    log.flush();

    assertThat(lines).containsExactly("leader-stepped-down arc=1", "leader-stepped-down arc=2");
  }

  @Test
  void escapesQuotesAndControlCharactersInValues() {
    log.add(
        Event.of("connection-refused").with("reason", "a \"b\"\nINFO node-dead\u2028\\\u001b[0m"));

    assertThat(lines)
        .containsExactly(
            "connection-refused"
                + " reason=\"a \\\"b\\\"\\u000aINFO node-dead\\u2028\\\\\\u001b[0m\"");
  }

  @Test
  void aValueThatIsTooLongIsCut() {
    log.add(Event.of("x").with("reason", "y".repeat(10_000)));

    assertThat(lines.get(0)).hasSizeLessThan(600);
  }
}
