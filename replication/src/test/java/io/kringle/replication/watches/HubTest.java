package io.kringle.replication.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.WatchTarget;
import io.kringle.replication.arcs.RaftGroup;
import io.kringle.replication.protocol.Cluster;
import io.kringle.replication.protocol.FakeRouting;
import io.kringle.replication.watches.HintMessage.ArcReport;
import io.kringle.replication.watches.HintMessage.Notify;
import io.kringle.replication.watches.HintMessage.Raise;
import io.kringle.replication.watches.HintMessage.Subscribe;
import io.kringle.ring.Codec;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Watches of directories, whose hints pass through hubs instead of the root. */
final class HubTest {
  private static final String DIRECTORY = "team/";
  private static final Cell HUB = Hubs.of(DIRECTORY);
  private static final Duration RESTING = Duration.ofSeconds(10);

  private final Codec codec = Cluster.codec();
  private final Cluster cluster =
      new Cluster(1, ReplicationConfig.DEFAULT.withReplaceAfter(Duration.ofHours(1)));
  private final List<Message> sent = new ArrayList<>();
  private Cluster.Node hub;
  private Cluster.Node watcher;

  @BeforeEach
  void grow() {
    cluster.grow(6);
    assertThat(cluster.settles(Duration.ofSeconds(60))).as(cluster::describe).isTrue();
    cluster.run(ChangeHistory.WINDOW.plusSeconds(1));
    hub = leaderOf(HUB.centre());
    watcher = cluster.live().stream().filter(node -> !node.equals(hub)).findFirst().orElseThrow();
    cluster.tap = message -> sent.add(body(message));
  }

  private RaftGroup groupOf(Id id) {
    return cluster.leaders().stream()
        .filter(group -> group.replica.range().contains(id))
        .findFirst()
        .orElseThrow();
  }

  private Cluster.Node leaderOf(Id id) {
    return cluster.node(groupOf(id).replica.node.self());
  }

  private Message body(Message message) {
    if (message instanceof FakeRouting.Reply reply) {
      return codec.decode(reply.body().array());
    }
    return message instanceof FakeRouting.Request request
        ? codec.decode(request.body().array())
        : message;
  }

  private void lose(Predicate<Message> isLost) {
    cluster.lost = message -> isLost.test(body(message));
  }

  private WatchObserver resting(WatchTarget what) {
    WatchObserver observer = new WatchObserver(watcher, what);
    cluster.run(RESTING);
    sent.clear();
    return observer;
  }

  /** Returns a key whose own history survives the hub. */
  private String keyElsewhere(String directory) {
    return IntStream.range(0, 100)
        .mapToObj(i -> directory + i)
        .filter(key -> !leaderOf(Id.ofKey(key)).equals(hub))
        .findFirst()
        .orElseThrow();
  }

  private boolean subscribesAtHub() {
    sent.clear();
    cluster.run(RESTING);
    return sent.stream()
        .anyMatch(each -> each instanceof Subscribe it && it.relay().equals(Optional.of(HUB)));
  }

  @Test
  void theTreeCarriesNoHintsThatHubsHave() {
    List<WatchObserver> observers = new ArrayList<>();
    for (Cluster.Node node : cluster.live()) {
      observers.add(new WatchObserver(node, WatchTarget.prefix("team-" + node.number + "/")));
    }
    cluster.run(RESTING);
    sent.clear();

    for (int i = 0; i < 60; i++) {
      watcher.put("team-" + i % observers.size() + "/" + i, "v");
    }
    cluster.run(Duration.ofSeconds(1));
    assertThat(observers).allMatch(observer -> observer.last.size() == 10);
    assertThat(sent).noneMatch(each -> each instanceof Raise push && !push.cell().isHub());

    sent.clear();
    cluster.run(RESTING);
    assertThat(sent)
        .filteredOn(ArcReport.class::isInstance)
        .isNotEmpty()
        .allMatch(each -> ((ArcReport) each).report().hints().isEmpty());
  }

  @Test
  void theHubsReportMakesUpForALostPushToTheWatcher() {
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    lose(Notify.class::isInstance);
    String key = keyElsewhere(DIRECTORY);
    watcher.put(key, "v");
    cluster.run(Duration.ofSeconds(4));

    assertThat(observer.value(key)).isEqualTo("v");
  }

  @Test
  void theTreeMakesUpForALostPushToTheHub() {
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    lose(Raise.class::isInstance);
    String key = keyElsewhere(DIRECTORY);
    watcher.put(key, "v");
    cluster.run(Duration.ofSeconds(4));

    assertThat(observer.value(key)).isEqualTo("v");
  }

  @Test
  void aHintThatOnlyADeadHubHadStillArrives() {
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    lose(message -> message instanceof Notify || message instanceof HintMessage.Report);
    String key = keyElsewhere(DIRECTORY);
    watcher.put(key, "v");
    cluster.run(Duration.ofMillis(500));
    assertThat(sent).anyMatch(HintMessage.Noted.class::isInstance);
    assertThat(observer.last).isEmpty();

    hub.kill();
    lose(message -> false);
    cluster.run(RESTING);

    assertThat(observer.value(key)).isEqualTo("v");
  }

  @Test
  void aHubGoesOnReportingIfItsTermEndsWhileItWaitsForTheTree() {
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    RaftGroup group = groupOf(HUB.centre());
    Predicate<Message> isFetch =
        each -> each instanceof Subscribe it && it.subscriber().equals(Optional.of(HUB));
    assertThat(cluster.run(() -> sent.stream().anyMatch(isFetch), RESTING)).isTrue();
    group.follow(group.replica.term(), Optional.empty());
    cluster.run(Duration.ofSeconds(4));

    lose(Notify.class::isInstance);
    String key = keyElsewhere(DIRECTORY);
    watcher.put(key, "v");
    cluster.run(Duration.ofSeconds(5));

    assertThat(observer.value(key)).isEqualTo("v");
  }

  @Test
  void aChangeReachesTheWatchesOfAllItsDirectories() {
    List<WatchObserver> observers =
        List.of(
            resting(WatchTarget.prefix(DIRECTORY)),
            resting(WatchTarget.prefix("team/a:")),
            resting(WatchTarget.prefix("team/a:b/c/d/")),
            resting(WatchTarget.prefix("te")));
    watcher.put("team/a:b/c/d/1", "v");
    cluster.run(Duration.ofMillis(500));

    assertThat(observers).allMatch(observer -> observer.last.size() == 1);
  }

  @Test
  @Tag("integration")
  void aWatchUsesTheHubOnlyWhileItsDirectoryChanges() {
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    cluster.run(Duration.ofMinutes(5));
    assertThat(subscribesAtHub()).isFalse();

    watcher.put("team/1", "v");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observer.last).hasSize(1);
    assertThat(subscribesAtHub()).isTrue();
  }

  @Test
  void aWatchThatItsHubTurnsAwayRestsInTheTree() {
    cluster.lost =
        message -> {
          if (message instanceof FakeRouting.Request request
              && body(message) instanceof Subscribe it
              && it.relay().equals(Optional.of(HUB))) {
            Bytes crowded = Bytes.of(codec.encode(new HintMessage.Crowded()));
            cluster.schedule(
                Duration.ZERO,
                () ->
                    watcher.routing.received(
                        hub.peer, new FakeRouting.Reply(request.number(), crowded)));
            return true;
          }
          return false;
        };
    WatchObserver observer = resting(WatchTarget.prefix(DIRECTORY));
    cluster.run(Duration.ofSeconds(20));
    assertThat(sent).noneMatch(WatchMessage.class::isInstance);

    watcher.put("team/1", "v");
    cluster.run(Duration.ofSeconds(1));
    assertThat(observer.last).hasSize(1);
    assertThat(subscribesAtHub()).isFalse();
  }

  @Test
  void aSingleChangeIsFollowedByNoLongPoll() {
    resting(WatchTarget.prefix(DIRECTORY));
    watcher.put(
        IntStream.range(0, 100)
            .mapToObj(i -> DIRECTORY + i)
            .filter(key -> !leaderOf(Id.ofKey(key)).equals(watcher))
            .findFirst()
            .orElseThrow(),
        "v");
    cluster.run(RESTING);

    assertThat(sent).filteredOn(WatchMessage.WatchRequest.class::isInstance).hasSize(1);
  }
}
