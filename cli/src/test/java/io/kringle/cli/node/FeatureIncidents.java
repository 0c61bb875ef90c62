package io.kringle.cli.node;

import io.kringle.BlobOptions;
import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.GroupOptions;
import io.kringle.Kringle;
import io.kringle.KringleQueue;
import io.kringle.KringleTopics;
import io.kringle.NonRetryableException;
import io.kringle.Retention;
import io.kringle.Seek;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.common.LostWork;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.ring.Id;
import io.kringle.testing.SimulatedRing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Causes and remedies of the findings of the features. */
final class FeatureIncidents {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final EntityType<Boolean, Boolean> TYPE =
      EntityType.of("cart", Boolean.class, Boolean.class);

  private FeatureIncidents() {}

  private static String putBlob(Incident incident, int copies) {
    BlobOptions options = BlobOptions.DEFAULT.copies(copies);
    return incident.ring.node(0).blobs().put(Path.of("content"), options).await().id();
  }

  static void holderOfABlobIsDown(Incident incident, int copies) {
    SimulatedRing<Kringle> ring = incident.start(3);
    String id = putBlob(incident, copies);
    ring.run(MINUTE);
    RingIncidents.outage(incident, incident.holderOf(id));
  }

  static void holderOfABlobRestarts(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    putBlob(incident, 3);
    ring.crash(2);
    ring.restart(2);
    incident.appears();
    incident.ends();
  }

  static void blobHasOneCopy(Incident incident) {
    incident.start(3);
    putBlob(incident, 1);
    incident.appears();
    putBlob(incident, 2);
    incident.ends();
  }

  static void ringShrinksBelowTheCopiesOfABlob(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(4);
    putBlob(incident, 4);
    ring.run(MINUTE);
    ring.crash(3);
    // A dead member counts for that long.
    ring.run(Duration.ofMinutes(5));
    incident.appears();
    ring.add();
    incident.ends();
  }

  static void catalogOfBlobsIsLost(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(1);
    String id = putBlob(incident, 1);
    ring.crashAndLoseDisk(0);
    ring.restart(0);
    incident.appears();
    ring.node(0).blobs().delete(id).await();
    incident.ends();
  }

  static void arcOfALeaseIsRecovered(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(2);
    ring.node(0).leases().acquire("import", Duration.ofHours(1), MINUTE).await();
    ring.crash(1);
    RingIncidents.recoverAll(ring);
    incident.appears();
    incident.endsWithin(MINUTE.plusSeconds(5));
  }

  private static void fail() {
    throw new NonRetryableException("planted");
  }

  static void messageFailsForGood(Incident incident) {
    KringleTopics topics = incident.start(3).node(0).topics();
    topics.join("orders", "billing", message -> fail(), GroupOptions.DEFAULT).await();
    topics.publish("orders", "order").await();
    incident.appears();
    topics.delete(topics.deadLetterTopic("orders", "billing")).await();
    incident.ends();
  }

  static void consumerIsStuck(Incident incident) {
    KringleTopics topics = incident.start(3).node(0).topics();
    topics
        .subscribe("orders", message -> fail(), SubscribeOptions.DEFAULT.durable("audit"))
        .await();
    topics.publish("orders", "placed").await();
    incident.appears();
    topics.seek("orders", Seek.subscription("audit", new SubscribeOptions.Start.Now())).await();
    incident.ends();
  }

  static void consumerIsAway(Incident incident) {
    KringleTopics topics = incident.start(3).node(0).topics();
    Retention small = Retention.DEFAULT.backlog(1_000, Retention.WhenFull.REJECT);
    List<Consumer<String>> remedies =
        List.of(
            topic -> topics.join(topic, "billing", message -> {}, GroupOptions.DEFAULT).await(),
            topic -> topics.deleteGroup(topic, "billing").await(),
            topic -> topics.setRetention(topic, Retention.DEFAULT).await(),
            topic -> topics.delete(topic).await());
    for (Consumer<String> remedy : remedies) {
      String topic = "orders" + remedies.indexOf(remedy);
      topics.setRetention(topic, small).await();
      topics.join(topic, "billing", message -> {}, GroupOptions.DEFAULT).await().leave().await();
      IntStream.range(0, 8).forEach(any -> topics.publish(topic, new byte[36]).await());
      incident.appears();
      remedy.accept(topic);
      incident.ends();
    }
  }

  private static KringleQueue<String> queue(Kringle node) {
    return node.tasks().queue("jobs", String.class);
  }

  static void taskFailsForGood(Incident incident) {
    KringleQueue<String> queue = queue(incident.start(3).node(0));
    var _ = queue.work(task -> fail());
    queue.enqueue("job").await();
    incident.appears();
    queue.removeDead().await();
    incident.ends();
  }

  static void queueHasNoWorker(Incident incident) {
    KringleQueue<String> queue = queue(incident.start(3).node(0));
    queue.enqueue("job").await();
    incident.appears();
    var _ = queue.work(task -> {});
    incident.ends();
  }

  static void taskEndsItsWorkers(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    String id = queue(ring.node(0)).enqueue("poison").await().id();
    for (int losses = 0; losses <= LostWork.SUSPECT_AFTER; losses++) {
      Kringle worker = incident.client();
      AtomicBoolean hasBegun = new AtomicBoolean();
      var _ =
          queue(worker)
              .work(task -> {
                hasBegun.set(true);
                worker.clock().sleep(Duration.ofHours(1));
              });
      ring.await(hasBegun::get, MINUTE);
      ring.crash(ring.size() - 1);
    }
    incident.appears();
    queue(ring.node(0)).cancel(id).await();
    incident.ends();
  }

  static void workerHangs(Incident incident) {
    incident.start(3);
    KringleQueue<String> queue = queue(incident.client());
    CompletableFuture<Optional<?>> result = new CompletableFuture<>();
    var _ = queue.workAsync((task, context) -> result, 1);
    queue.enqueue("job", TaskOptions.DEFAULT.timeout("3s")).await();
    incident.appears();
    result.complete(Optional.empty());
    incident.ends();
  }

  static void compensationFails(Incident incident) {
    Kringle node = incident.start(3).node(0);
    var _ =
        node.sagas()
            .define("trip", String.class)
            .step("flight", (input, saga) -> {})
            .compensate((input, saga) -> fail())
            .step("hotel", (input, saga) -> fail())
            .register();
    node.sagas().saga("trip", String.class).start("ada", "ada").await();
    incident.appears();
    node.sagas().saga("trip", String.class).skip("ada").await();
    incident.ends();
  }

  static void serviceHasNoHost(Incident incident) {
    Kringle node = incident.start(3).node(0);
    var unusedCall =
        node.services().service("shop").call("key", new byte[1], CallOptions.timeout("10s"));
    incident.appears();
    var unusedHost = incident.client().services().service("shop").handle(request -> request);
    incident.ends();
  }

  static void tokenOfAHostLacksItsName(Incident incident) {
    SimulatedRing<Kringle> ring = incident.start(3);
    Grant other =
        new Grant("1", "app", Set.of(Role.WORK), List.of(), List.of("x"), Optional.empty());
    Kringle host = ring.joined(ring.addClient(other)).await();
    var _ = host.services().service("shop").handle(request -> request);
    incident.appears();
    incident.simulation.setGrant(Id.ofHex(host.id()), Grant.OPEN);
    incident.ends();
  }

  /** Registers an entity that runs an action when its timer fires, and starts that timer. */
  private static void startTimer(Kringle host, Runnable action) {
    var _ =
        host.entities()
            .register(
                DurableEntity.of(
                    TYPE,
                    Integer.class,
                    0,
                    (state, isTimer, effect) -> {
                      if (isTimer) {
                        action.run();
                        return effect;
                      }
                      return effect.startTimer("soon", Duration.ofSeconds(1), true).reply(true);
                    }));
    host.entities().of(TYPE).ref("ada").ask(false).await();
  }

  static void handlerOfAnEntityWaits(Incident incident) {
    Kringle node = incident.start(1).node(0);
    AtomicBoolean isWaiting = new AtomicBoolean(true);
    startTimer(
        node,
        () -> {
          while (isWaiting.get()) {
            node.clock().sleep(Duration.ofSeconds(1));
          }
        });
    incident.appears();
    isWaiting.set(false);
    incident.ends();
  }

  static void timerOfAnEntityFails(Incident incident) {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    startTimer(
        incident.start(1).node(0),
        () -> {
          if (isBroken.get()) {
            throw new IllegalStateException("planted");
          }
        });
    incident.appears();
    isBroken.set(false);
    incident.endsWithin(MINUTE);
  }
}
