package io.kringle.workloads.pubsub;

import io.kringle.AnycastOptions;
import io.kringle.Headers;
import io.kringle.KringleException;
import io.kringle.KringleFuture;
import io.kringle.KringleTopics;
import io.kringle.PublishResult;
import io.kringle.common.Bytes;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.DerivedHeaders;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.pubsub.TopicsChecker.Offered;
import io.kringle.workloads.pubsub.TopicsChecker.Publication;
import java.time.Duration;
import java.util.List;

/**
 * Simulates clients that publish and anycast messages from random nodes at random times.
 *
 * @param isDense whether bursts are frequent, and go to several topics
 */
record TopicsPublisher(
    RingContext context, List<String> topics, TopicsChecker checker, boolean isDense) {
  private static final double OFFERS = 0.2;
  private static final double IS_IDEMPOTENT = 0.2;
  private static final double TO_SEVERAL = 0.2;
  private static final double AGAIN = 0.2;
  private static final double WITHOUT_KEY = 0.4;

  /** The probability of a burst of publishes. */
  private static final double BURSTS = 0.05;

  private static final double DENSE_BURSTS = 0.25;

  private static final int MAX_IN_BURST = 12;
  private static final Duration MIN_AGAIN_DELAY = Duration.ofMillis(1);
  private static final Duration MAX_AGAIN_DELAY = Duration.ofSeconds(10);
  private static final int MAX_ACCEPTORS = 3;
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(5), Duration.ofSeconds(20));

  void act(Application at) {
    String topic = context.random().pick(topics);
    if (context.random().chance(OFFERS)) {
      offer(at, topic);
    } else {
      int count =
          context.random().chance(isDense ? DENSE_BURSTS : BURSTS)
              ? context.random().between(2, MAX_IN_BURST)
              : 1;
      for (int i = 0; i < count; i++) {
        publish(at, isDense ? context.random().pick(topics) : topic);
      }
    }
  }

  /** Publishes a message, and sometimes repeats it from another node with the same key. */
  private void publish(Application at, String topic) {
    Publication publication = checker.publish(topic);
    boolean hasKey = !context.random().chance(WITHOUT_KEY);
    var _ = publish(at, publication, hasKey);
    if (hasKey && context.random().chance(AGAIN)) {
      context.after(
          context.random().between(MIN_AGAIN_DELAY, MAX_AGAIN_DELAY), () -> again(publication));
    }
  }

  private void again(Publication publication) {
    if (!context.haveFaultsEnded()) {
      context
          .anyCaller()
          .ifPresent(at -> {
            var _ = publish(at, publication, true);
          });
    }
  }

  KringleFuture<PublishResult> publish(Application at, Publication publication, boolean hasKey) {
    checker.tried(publication);
    KringleTopics api = at.kringle().topics();
    byte[] payload = Bytes.utf8(publication.text()).array();
    Headers headers = DerivedHeaders.of(publication.text());
    KringleFuture<PublishResult> call =
        hasKey
            ? api.publishOnce(publication.topic(), publication.text(), payload, headers)
            : api.publish(publication.topic(), payload, headers);
    context.follow(
        at,
        "a publish",
        call,
        result -> checker.acknowledged(publication, result.sequence()),
        failure -> {
          context.count(
              TopicsChecker.AT_QUOTA,
              String.valueOf(failure.getMessage()).contains("at its quota") ? 1 : 0);
          if (isCertain(failure)) {
            checker.unpublished(publication);
          }
        });
    return call;
  }

  private void offer(Application at, String topic) {
    boolean idempotent = context.random().chance(IS_IDEMPOTENT);
    AnycastOptions.Order order = context.random().pick(List.of(AnycastOptions.Order.values()));
    AnycastOptions options =
        new AnycastOptions(order, context.random().pick(TIMEOUT), idempotent, Headers.NONE);
    int acceptors =
        context.random().chance(TO_SEVERAL) ? context.random().between(2, MAX_ACCEPTORS) : 1;
    Offered offered = checker.offer(acceptors, idempotent);
    KringleTopics api = at.kringle().topics();
    byte[] payload = Bytes.utf8(offered.text()).array();
    KringleFuture<?> call =
        acceptors == 1
            ? api.anycast(topic, payload, options.withHeaders(DerivedHeaders.of(offered.text())))
            : api.manycast(
                topic, payload, acceptors, options.withHeaders(DerivedHeaders.of(offered.text())));
    context.follow(
        at,
        "an anycast",
        call,
        reply -> {},
        failure ->
            checker.anycastFailed(
                offered, isCertain(failure), failure.kind() == KringleException.Kind.NO_ACCEPTOR));
  }

  private static boolean isCertain(KringleException failure) {
    return failure.kind() != KringleException.Kind.OUTCOME_UNKNOWN;
  }

  /** Returns whether a topic has the low retention limit. Every second topic has it. */
  static boolean isLimited(int topic) {
    return topic % 2 == 1;
  }
}
