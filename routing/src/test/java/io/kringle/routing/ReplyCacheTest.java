package io.kringle.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.ring.Id;
import io.kringle.routing.ReplyCache.MessageKey;
import io.kringle.routing.ReplyCache.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the owner remembers of handled requests, and for how long. */
class ReplyCacheTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final TestRing ring = TestRing.of(1);

  private ReplyCache cache(int ids, int count, long bytes, int maxReplyBytes) {
    return new ReplyCache(
        ring.nodes.get(0).world,
        new RouterConfig.Replies(ids, count, bytes, maxReplyBytes, MINUTE));
  }

  private static MessageKey name(long request) {
    return new MessageKey(Id.ZERO, request);
  }

  private void begin(ReplyCache cache, long request) {
    cache.begin(name(request), new ReplyCache.Running(Id.ZERO, ring.peers.get(0), request));
  }

  private static Result<Bytes> reply(int size) {
    return Result.ok(Bytes.of(new byte[size]));
  }

  private void answer(ReplyCache cache, long request, int size) {
    assertThat(cache.state(name(request))).isEqualTo(State.NEW);
    begin(cache, request);
    assertThat(cache.state(name(request))).isEqualTo(State.UNANSWERED);
    cache.answered(name(request), reply(size));
    cache.checkInvariants();
  }

  @Test
  void evictsOldestReplyAtCountLimitButKeepsRequestId() {
    ReplyCache cache = cache(10, 2, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      answer(cache, i, 10);
    }
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
    assertThat(cache.state(name(2))).isEqualTo(State.ANSWERED);
    assertThat(cache.answer(name(3))).isEqualTo(reply(10));
  }

  @Test
  void evictsOldestReplyAtByteLimit() {
    ReplyCache cache = cache(10, 10, 250, 100);
    for (int i = 1; i <= 3; i++) {
      answer(cache, i, 100);
    }
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
    assertThat(cache.state(name(2))).isEqualTo(State.ANSWERED);
    assertThat(cache.state(name(3))).isEqualTo(State.ANSWERED);
  }

  @Test
  void keepsOnlyRequestIdOfOversizedReply() {
    ReplyCache cache = cache(10, 10, 1_000, 100);
    answer(cache, 1, 100);
    answer(cache, 2, 101);
    assertThat(cache.state(name(1))).isEqualTo(State.ANSWERED);
    assertThat(cache.state(name(2))).isEqualTo(State.FORGOTTEN);
  }

  @Test
  void evictsOldestRequestIdWithItsReplyAtLimit() {
    ReplyCache cache = cache(2, 10, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      answer(cache, i, 10);
    }
    assertThat(cache.state(name(1))).isEqualTo(State.NEW);
    assertThat(cache.state(name(2))).isEqualTo(State.ANSWERED);
    assertThat(cache.state(name(3))).isEqualTo(State.ANSWERED);
  }

  @Test
  void evictsRepliesInOrderOfCompletion() {
    ReplyCache cache = cache(10, 2, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      begin(cache, i);
    }
    for (int i = 3; i >= 1; i--) {
      cache.answered(name(i), reply(10));
      cache.checkInvariants();
    }
    assertThat(cache.state(name(3))).isEqualTo(State.FORGOTTEN);
    assertThat(cache.state(name(1))).isEqualTo(State.ANSWERED);
  }

  @Test
  void evictedRequestsLeaveNoStateRegardlessOfReplyOrder() {
    ReplyCache cache = cache(10, 10, 1_000, 100);
    for (int i = 0; i < 100; i++) {
      begin(cache, i);
      // Late for every other one, when nine more have come.
      if (i % 2 == 0) {
        cache.answered(name(i), reply(10));
      }
      if ((i - 9) % 2 == 1) {
        cache.answered(name(i - 9), reply(20));
      }
      cache.checkInvariants();
    }
    for (int i = 91; i < 100; i += 2) {
      cache.answered(name(i), reply(20));
    }
    ring.run(MINUTE.plusNanos(1));
    for (int i = 0; i < 100; i++) {
      assertThat(cache.state(name(i))).as("request " + i).isIn(State.NEW, State.FORGOTTEN);
    }
    assertThat(cache.state(name(0))).isEqualTo(State.NEW);
    cache.checkInvariants();
  }

  @Test
  void replyExpiresButRequestIdIsKept() {
    ReplyCache cache = cache(10, 10, 1_000, 100);
    answer(cache, 1, 10);
    ring.run(MINUTE);
    assertThat(cache.state(name(1))).isEqualTo(State.ANSWERED);
    ring.run(Duration.ofNanos(1));
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
    cache.checkInvariants();
  }

  @Test
  void requestInProgressNeverExpires() {
    ReplyCache cache = cache(10, 10, 1_000, 100);
    begin(cache, 1);
    ring.run(MINUTE.multipliedBy(10));
    assertThat(cache.state(name(1))).isEqualTo(State.UNANSWERED);
    cache.answered(name(1), reply(10));
    ring.run(MINUTE);
    assertThat(cache.state(name(1))).as("from its answer on").isEqualTo(State.ANSWERED);
    ring.run(Duration.ofNanos(1));
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
  }

  @Test
  void idOfOneWayMessageDoesNotExpire() {
    ReplyCache cache = cache(10, 10, 1_000, 100);
    cache.passed(name(1));
    ring.run(MINUTE.multipliedBy(10));
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
  }

  @Test
  void oldestRunningRequestCountsAsHandledBeyondLimit() {
    ReplyCache cache = cache(2, 10, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      begin(cache, i);
      cache.checkInvariants();
    }
    assertThat(cache.state(name(1))).isEqualTo(State.FORGOTTEN);
    assertThat(cache.inFlight()).extracting(ReplyCache.Running::request).containsExactly(2L, 3L);
    cache.answered(name(1), reply(10));
    assertThat(cache.answer(name(1))).isEqualTo(reply(10));
    cache.checkInvariants();
  }

  @Test
  void doesNotCacheReplyToEvictedRequest() {
    ReplyCache cache = cache(1, 10, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      begin(cache, i);
    }
    cache.answered(name(1), reply(1));
    cache.checkInvariants();
    assertThat(cache.state(name(1))).isEqualTo(State.NEW);
  }

  @Test
  void evictedRequestThatArrivesAgainMayBeAnsweredTwice() {
    ReplyCache cache = cache(1, 10, 1_000, 100);
    for (int i = 1; i <= 3; i++) {
      begin(cache, i);
    }
    assertThat(cache.state(name(1))).isEqualTo(State.NEW);
    begin(cache, 1);
    cache.answered(name(1), reply(10));
    cache.answered(name(1), reply(20));
    cache.checkInvariants();
    assertThat(cache.answer(name(1))).isEqualTo(reply(20));
  }

  @Test
  void aRepeatedRequestWhoseAnswerIsGoneIsNotHandledAgain() {
    TestRing three =
        TestRing.of(
            3,
            new RouterConfig(1_000_000, 100, new RouterConfig.Replies(10, 10, 1_000, 8, MINUTE)));
    TestRing.Node asker = three.nodes.get(0);
    TestRing.Node owner = three.nodes.get(1).echo();
    // The answer is lost on the way back, until the second try.
    three.simulation.network().cut(owner.peer.id(), asker.peer.id());
    TestRing.Answers answers = asker.ask(owner.peer.id(), "long enough to be dropped");
    three.run(Duration.ofMillis(500));
    three.simulation.network().heal();
    three.run(Duration.ofSeconds(2));
    assertThat(answers.failure()).isEqualTo(Failure.Kind.OUTCOME_UNKNOWN);
    assertThat(owner.words).hasSize(1);
  }

  @Test
  void aCopyThatWaitedForAPausedOwnerIsNotHandledAgain() {
    TestRing three = TestRing.of(3);
    TestRing.Node asker = three.nodes.get(0);
    TestRing.Node owner = three.nodes.get(1).echo();
    three.simulation.network().cut(owner.peer.id(), asker.peer.id());
    asker.ask(owner.peer.id(), "once");
    three.simulation.runUntil(() -> !owner.words.isEmpty(), MINUTE);

    three.simulation.pause(owner.peer.id(), MINUTE.multipliedBy(2));
    three.run(MINUTE.multipliedBy(3));

    assertThat(owner.words).hasSize(1);
  }

  @Test
  void sameRequestNumberFromAnotherOriginIsNewRequest() {
    List<MessageKey> names = new ArrayList<>(List.of(name(1), new MessageKey(Id.MAX, 1)));
    ReplyCache cache = cache(10, 10, 1_000, 100);
    begin(cache, 1);
    assertThat(cache.state(names.get(1))).isEqualTo(State.NEW);
  }
}
