package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.CallOptions;
import io.kringle.Entities;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.KringleBuilder;
import io.kringle.KringleException;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.ServiceException;
import io.kringle.entities.ActorEntity;
import io.kringle.entities.messages.EntityId;
import io.kringle.ring.Id;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Actors on real nodes. */
@Tag("long")
final class ActorEntitiesTest {
  private static final EntityType<String, String> TYPE =
      EntityType.of("log", String.class, String.class);
  private static final int MAX_ACTIVE = 20;
  private static final Set<String> STOPPED = ConcurrentHashMap.newKeySet();
  private static final Semaphore GATE = new Semaphore(0);
  private static final Semaphore HANG = new Semaphore(0);

  private static ActorSystem<Void> system;
  private static Kringle host;
  private static Kringle client;

  private record Request(String text, ActorRef<String> replyTo) {}

  /** Replies with all that it has received. */
  private static Behavior<Request> log(String key, String lines) {
    return Behaviors.receive(Request.class)
        .onMessage(
            Request.class,
            request -> {
              switch (request.text()) {
                case "throw" -> throw new StackOverflowError("too deep");
                case "refuse" -> throw new ServiceException("closed", lines);
                case "bye" -> {
                  request.replyTo().tell("bye");
                  return Behaviors.stopped();
                }
                case "crash" -> {
                  request.replyTo().tell("crash");
                  throw new IllegalStateException("after the reply");
                }
                case "hang" -> HANG.acquireUninterruptibly();
                case "block" -> GATE.acquire();
                case "ignore" -> {
                  return Behaviors.same();
                }
                default -> request.replyTo().tell(lines + request.text());
              }
              return log(key, lines + request.text());
            })
        .onSignal(
            PostStop.class,
            signal -> {
              STOPPED.add(key);
              return Behaviors.same();
            })
        .build();
  }

  private static Behavior<Request> start(String key) {
    if (key.equals("stillborn")) {
      throw new IllegalStateException("no database");
    }
    if (key.equals("banned")) {
      throw new ServiceException("banned", "for ever");
    }
    return log(key, "");
  }

  private static KringleBuilder member(int maxActive) {
    return Kringle.builder()
        .set("entities.max-active", maxActive)
        .beforeJoin(node ->
            node.entities()
                .register(ActorEntity.of(TYPE, system, ActorEntitiesTest::start, Request::new)));
  }

  @BeforeAll
  static void startNodes() {
    system = ActorSystem.create(Behaviors.empty(), "application");
    host = member(MAX_ACTIVE).startAndWait();
    client = Kringle.builder().client().seeds(host.endpoint()).startAndWait();
  }

  @AfterAll
  static void stopNodes() {
    client.close();
    host.close();
    system.terminate();
  }

  private static EntityRef<String, String> ref(String key) {
    return client.entities().of(TYPE).ref(key);
  }

  private static ThrowableAssertAlternative<KringleException> assertFails(
      Kind kind, KringleFuture<?> call) {
    return assertThatExceptionOfType(KringleException.class)
        .isThrownBy(call::await)
        .matches(failure -> failure.kind() == kind, "of kind " + kind);
  }

  @Test
  void oneActorReceivesTheCommandsOfItsKeyInOrder() {
    List<String> lines = IntStream.range(0, 300).mapToObj(i -> i + ",").toList();
    lines.forEach(ref("ordered")::tell);
    assertThat(ref("ordered").ask(".").await()).isEqualTo(String.join("", lines) + ".");
    assertThat(ref("another").ask(".").await()).isEqualTo(".");
  }

  @Test
  void failureReachesItsCallerAndANewActorGetsTheRest() {
    KringleFuture<Void> blocked = ref("failing").tell("block");
    KringleFuture<String> thrown = ref("failing").ask("throw");
    KringleFuture<String> next = ref("failing").ask("b");
    GATE.release();
    blocked.await();
    assertFails(Kind.REFUSED, thrown).withMessageContaining("too deep");
    assertThat(next.await()).isEqualTo("b");
  }

  @Test
  void cancelledOrExpiredCommandDoesNotReachTheActor() {
    ref("left").ask("a").await();
    KringleFuture<Void> blocked = ref("left").tell("block");
    KringleFuture<Void> cancelled = ref("left").tell("cancelled");
    KringleFuture<Void> expired =
        ref("left").tell("expired", CallOptions.timeout(Duration.ofMillis(500)));
    // Its response shows that the host has received all that the client sent before.
    Runnable roundTrip = () -> ref("other").ask("a").await();
    roundTrip.run();
    cancelled.toCompletableFuture().cancel(false);
    assertFails(Kind.TIMEOUT, expired);
    roundTrip.run();
    // Lets the timeout pass on the host too, where it began later.
    KringleFuture<Void> later =
        ref("left").tell("later", CallOptions.timeout(Duration.ofMillis(500)));
    assertFails(Kind.TIMEOUT, later);
    GATE.release();
    blocked.await();
    assertThat(ref("left").ask("b").await()).doesNotContain("cancelled", "expired");
  }

  @Test
  void replySurvivesTheEndOfItsActor() {
    for (int i = 0; i < 300; i++) {
      String last = i % 10 == 0 ? "crash" : "bye";
      ref("brief").ask("a").await();
      assertThat(ref("brief").ask(last).await()).isEqualTo(last);
    }
  }

  @Test
  void expectedErrorReachesItsCallerAndTheActorGoesOn() {
    ref("strict").ask("a").await();
    assertThatExceptionOfType(ServiceException.class)
        .isThrownBy(ref("strict").ask("refuse")::await)
        .returns("closed", ServiceException::code)
        .returns("a", error -> error.body(String.class));
    assertThat(ref("strict").ask("b").await()).isEqualTo("ab");
  }

  @Test
  void actorThatExceedsItsTimeLimitIsReplaced() {
    CallOptions patient = CallOptions.timeout("2m");
    KringleFuture<String> slow = ref("hanging").ask("hang", patient);
    KringleFuture<String> next = ref("hanging").ask("a", patient);
    assertFails(Kind.OUTCOME_UNKNOWN, slow).withMessageContaining("interrupted");
    assertThat(next.await()).isEqualTo("a");
    HANG.release();
    Await.await().until(() -> STOPPED.contains("hanging"));
    assertThat(ref("hanging").ask("b").await()).isEqualTo("ab");
  }

  @Test
  void actorThatCannotStartFailsItsCallers() {
    assertFails(Kind.REFUSED, ref("stillborn").ask("a")).withMessageContaining("no database");
  }

  @Test
  void expectedErrorOfTheSetupReachesEveryCaller() {
    for (KringleFuture<?> call : List.of(ref("banned").ask("a"), ref("banned").tell("b"))) {
      assertThatExceptionOfType(ServiceException.class)
          .isThrownBy(call::await)
          .returns("banned", ServiceException::code)
          .returns("for ever", error -> error.body(String.class));
    }
  }

  @Test
  void unansweredAskTimesOutAndDelaysNoOther() {
    KringleFuture<String> forEver = ref("silent").ask("ignore", CallOptions.timeout("1s"));
    assertThat(ref("silent").ask("a").await()).isEqualTo("a");
    assertFails(Kind.TIMEOUT, forEver);
  }

  @Test
  void fullMailboxRejectsAllSenders() {
    CallOptions patient = CallOptions.timeout(Await.LIMIT);
    List<KringleFuture<Void>> accepted = new ArrayList<>();
    EntityRef<String, String> local = host.entities().of(TYPE).ref("busy");
    local.ask("a").await();
    accepted.add(local.tell("block", patient));
    IntStream.range(1, 1_024).forEach(i -> accepted.add(local.tell("ignore", patient)));
    host.entities().of(TYPE).ref("beside").ask("a").await();
    assertFails(Kind.OVERLOADED, ref("busy").tell("b")).withMessageContaining("mailbox");
    GATE.release();
    accepted.forEach(KringleFuture::await);
    assertThat(ref("busy").ask("c").await()).isEqualTo("ablockc");
  }

  @Test
  void leastRecentlyUsedActorIsStoppedAtTheLimit() {
    IntStream.rangeClosed(0, MAX_ACTIVE).forEach(i -> ref("many-" + i).ask("a").await());
    Await.await().until(() -> STOPPED.contains("many-0"));
    assertThat(ref("many-" + MAX_ACTIVE).ask("b").await()).isEqualTo("ab");
    assertThat(ref("many-0").ask("b").await()).isEqualTo("b");
  }

  @Test
  void actorStopsWhenItsKeyMoves() {
    try (Kringle first = member(1_000).startAndWait()) {
      Entities<String, String> logs = first.entities().of(TYPE);
      List<String> keys = IntStream.range(0, 50).mapToObj(i -> "moving-" + i).toList();
      keys.forEach(key -> logs.ref(key).ask("a").await());
      try (Kringle second = member(1_000).seeds(first.endpoint()).startAndWait()) {
        Id firstId = Id.ofHex(first.id());
        Id secondId = Id.ofHex(second.id());
        for (String key : keys) {
          boolean hasMoved = new EntityId("log", key).position().isCloserTo(secondId, firstId);
          Await.await().pollDelay(Duration.ZERO).until(() -> STOPPED.contains(key) == hasMoved);
          assertThat(logs.ref(key).ask("b").await()).isEqualTo(hasMoved ? "b" : "ab");
        }
      }
    }
    assertThat(STOPPED).contains("moving-0", "moving-49");
  }

  @Test
  void nodeOutlivesItsActorSystem() {
    EntityType<String, String> type = EntityType.of("orphan", String.class, String.class);
    ActorSystem<Void> brief = ActorSystem.create(Behaviors.empty(), "brief");
    host.entities().register(ActorEntity.of(type, brief, ActorEntitiesTest::start, Request::new));
    EntityRef<String, String> orphan = host.entities().of(type).ref("orphan");
    orphan.ask("a").await();
    brief.terminate();
    Await.join(brief.getWhenTerminated());

    assertThatExceptionOfType(KringleException.class)
        .isThrownBy(() -> orphan.ask("b", CallOptions.timeout("300ms")).await())
        .matches(failure -> Set.of(Kind.UNAVAILABLE, Kind.TIMEOUT).contains(failure.kind()));
    assertThat(ref("survivor").ask("a").await()).isEqualTo("a");
  }

  @Test
  void actorRejectsAnIdempotencyKey() {
    assertFails(Kind.INVALID, ref("keyed").ask("a", CallOptions.timeout("5s").idempotencyKey("k")));
  }
}
