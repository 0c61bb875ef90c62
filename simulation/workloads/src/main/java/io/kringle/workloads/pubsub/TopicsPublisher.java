package io.kringle.workloads.pubsub;

import io.kringle.AnycastOptions;
import io.kringle.PublishResult;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.sim.RunContext;
import io.kringle.sim.SimulatedCluster;
import io.kringle.sim.SimulatedProcess;
import io.kringle.sim.stack.StackNode;
import io.kringle.workloads.pubsub.TopicsChecker.Offered;
import io.kringle.workloads.pubsub.TopicsChecker.Publication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Simulates clients that publish and anycast messages from random nodes at random times. */
final class TopicsPublisher {
  private static final double OFFERS = 0.2;
  private static final double IS_IDEMPOTENT = 0.2;
  private static final double TO_SEVERAL = 0.2;
  private static final double AGAIN = 0.2;

  /** The probability of a burst of publishes. */
  private static final double BURSTS = 0.05;

  private static final double DENSE_BURSTS = 0.25;

  private static final int MAX_IN_BURST = 12;
  private static final Duration MIN_AGAIN_DELAY = Duration.ofMillis(1);
  private static final Duration MAX_AGAIN_DELAY = Duration.ofSeconds(10);
  private static final int MAX_ACCEPTORS = 3;
  private static final List<Duration> TIMEOUT =
      List.of(Duration.ofMillis(500), Duration.ofSeconds(5), Duration.ofSeconds(20));

  private final RunContext context;
  private final SimulatedCluster<StackNode> ring;
  private final List<String> topics;
  private final TopicsChecker checker;
  private final List<BooleanSupplier> open = new ArrayList<>();

  /** Whether bursts are frequent, and go to several topics. */
  private final boolean isDense;

  TopicsPublisher(
      RunContext context,
      SimulatedCluster<StackNode> ring,
      List<String> topics,
      TopicsChecker checker,
      boolean isDense) {
    this.isDense = isDense;
    this.context = context;
    this.ring = ring;
    this.topics = topics;
    this.checker = checker;
  }

  /** Sends with the given mean interval until the faults end. */
  void begin(Duration mean) {
    ring.repeatUntilFaultsEnd(mean, () -> ring.anyCaller().ifPresent(this::turn));
  }

  private void turn(SimulatedProcess<StackNode> at) {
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

  /** Returns whether a request is open on a node that is still running. */
  boolean isAwaiting() {
    open.removeIf(isOpen -> !isOpen.getAsBoolean());
    return !open.isEmpty();
  }

  /** Publishes a message, and sometimes repeats it from another node with the same key. */
  void publish(SimulatedProcess<StackNode> at, String topic) {
    Publication publication = checker.publish(topic);
    publish(at, publication);
    boolean isKept = !TopicConsumers.isLimited(topics.indexOf(topic));
    if (isKept && context.random().chance(AGAIN)) {
      context.after(
          context.random().between(MIN_AGAIN_DELAY, MAX_AGAIN_DELAY), () -> again(publication));
    }
  }

  private void again(Publication publication) {
    if (!ring.haveFaultsEnded()) {
      ring.anyCaller().ifPresent(at -> publish(at, publication));
    }
  }

  private void publish(SimulatedProcess<StackNode> at, Publication publication) {
    Answer answer = new Answer(at, publication.text());
    checker.tried(publication);
    at.runningNode()
        .layer(TopicsLayer.class)
        .topics()
        .publish(
            publication.topic(),
            Optional.of(publication.text()),
            Bytes.utf8(publication.text()),
            result -> {
              answer.come();
              if (result instanceof Result.Ok<PublishResult> ok) {
                checker.acknowledged(publication, ok.value().sequence());
              } else if (isCertain(result)) {
                checker.unpublished(publication);
              }
            });
  }

  private void offer(SimulatedProcess<StackNode> at, String topic) {
    boolean idempotent = context.random().chance(IS_IDEMPOTENT);
    AnycastOptions.Order order = context.random().pick(List.of(AnycastOptions.Order.values()));
    AnycastOptions options = new AnycastOptions(order, context.random().pick(TIMEOUT), idempotent);
    int acceptors =
        context.random().chance(TO_SEVERAL) ? context.random().between(2, MAX_ACCEPTORS) : 1;
    Offered offered = checker.offer(acceptors, idempotent);
    Answer answer = new Answer(at, offered.text());
    TopicOperations operations = at.runningNode().layer(TopicsLayer.class).topics();
    Bytes payload = Bytes.utf8(offered.text());
    if (acceptors == 1) {
      operations.anycast(topic, payload, options, result -> completed(offered, answer, result));
    } else {
      operations.manycast(
          topic, payload, acceptors, options, result -> completed(offered, answer, result));
    }
  }

  private void completed(Offered offered, Answer answer, Result<?> result) {
    answer.come();
    Failure.Kind kind = result.fold(any -> Failure.Kind.OUTCOME_UNKNOWN, failure -> failure.kind());
    checker.anycastCompleted(offered, isCertain(result), kind == Failure.Kind.NO_ACCEPTOR);
  }

  private static boolean isCertain(Result<?> result) {
    return result.fold(any -> false, failure -> failure.kind() != Failure.Kind.OUTCOME_UNKNOWN);
  }

  /** Checks that a request gets one response while its node runs. */
  private final class Answer {
    private final String what;
    private boolean here;

    Answer(SimulatedProcess<StackNode> at, String what) {
      this.what = what;
      StackNode node = at.runningNode();
      open.add(() -> !here && at.runs(node));
    }

    void come() {
      if (here) {
        context.fail("the publisher of '" + what + "' got two responses instead of one");
      }
      here = true;
    }
  }
}
