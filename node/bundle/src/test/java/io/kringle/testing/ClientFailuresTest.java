package io.kringle.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.PublishResult;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that members give up the state of a client that vanishes, and that clients are leaves. */
final class ClientFailuresTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration TTL = Duration.ofSeconds(5);

  private final SimulatedRing<Kringle> ring =
      SimulatedRing.builder().nodes(3).set("topics.fan-out", 2).start();
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void close() {
    ring.close();
  }

  private int addClient() {
    int client = ring.addClient();
    ring.get(ring.joined(client), MINUTE);
    return client;
  }

  private PublishResult publish(String text) {
    return ring.get(ring.node(0).topics().publish("news", text), MINUTE);
  }

  @Test
  void aTreeTakesMoreClientsThanItsFanOutAndDropsThoseThatVanish() {
    List<Integer> clients = IntStream.range(0, 12).mapToObj(any -> addClient()).toList();
    for (int client : clients) {
      ring.get(
          ring.node(client).topics().subscribe("news", message -> seen.add(message.text())),
          MINUTE);
    }
    ring.run(TTL);
    assertThat(publish("hello").subscribers()).isEqualTo(12);
    ring.await(() -> seen.size() == 12, MINUTE);

    clients.subList(0, 11).forEach(ring::vanish);
    ring.run(MINUTE);

    assertThat(publish("again").subscribers()).isEqualTo(1);
  }

  @Test
  void aClientCatchesUpOnWhatItMissedWhileCutOff() {
    int client = addClient();
    ring.get(
        ring.node(client).topics().subscribe("news", message -> seen.add(message.text())), MINUTE);

    ring.partition(List.of(client), List.of(0, 1, 2));
    publish("one");
    ring.run(MINUTE);
    publish("two");
    ring.heal();

    ring.await(() -> seen.size() == 2, MINUTE);
    assertThat(seen).containsExactly("one", "two");
  }

  @Test
  void anAnycastReachesAClientThatOnlyItsParentCanReach() {
    int sender = addClient();
    int acceptor = addClient();
    ring.partition(List.of(sender), List.of(acceptor));
    ring.get(
        ring.node(acceptor)
            .topics()
            .subscribe(
                "jobs",
                new TopicHandler() {
                  @Override
                  public void received(TopicMessage message) {}

                  @Override
                  public CompletionStage<Optional<byte[]>> offered(TopicMessage message) {
                    return CompletableFuture.completedFuture(Optional.of(new byte[] {7}));
                  }
                }),
        MINUTE);

    assertThat(ring.get(ring.node(sender).topics().anycast("jobs", new byte[0], TTL), MINUTE))
        .containsExactly(7);
  }

  @Test
  void theWorkOfAVanishedClientGoesToAnother() {
    Kringle lost = ring.node(addClient());
    Kringle heir = ring.node(addClient());
    ring.get(lost.leases().acquire("report", TTL, TTL), MINUTE);
    lost.singletons().run("poller", 1, slot -> () -> {});
    lost.tasks()
        .queue("mails", String.class)
        .workAsync(
            (mail, task) -> {
              seen.add("begun");
              return new CompletableFuture<>();
            },
            1);
    ring.get(heir.tasks().queue("mails", String.class).enqueue("task"), MINUTE);
    ring.get(lost.topics().join("news", "crew", message -> {}, GroupOptions.DEFAULT), MINUTE);
    ring.await(() -> seen.remove("begun"), MINUTE);

    ring.vanish(3);
    publish("message");
    heir.singletons()
        .run(
            "poller",
            1,
            slot -> {
              seen.add("singleton");
              return () -> {};
            });
    heir.tasks().queue("mails", String.class).work(seen::add);
    ring.get(
        heir.topics()
            .join("news", "crew", message -> seen.add(message.text()), GroupOptions.DEFAULT),
        MINUTE);

    ring.get(heir.leases().acquire("report", TTL, MINUTE), MINUTE);
    ring.await(() -> seen.size() == 3, MINUTE);
    assertThat(seen).containsExactlyInAnyOrder("task", "message", "singleton");
  }
}
