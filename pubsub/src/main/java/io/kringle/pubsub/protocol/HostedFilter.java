package io.kringle.pubsub.protocol;

import io.kringle.MissedMessages;
import io.kringle.common.Failure;
import io.kringle.pubsub.TopicOperations.Event;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.messages.FilterMessage.FilterOpened;
import io.kringle.pubsub.messages.FilterMessage.FilterPosition;
import io.kringle.pubsub.messages.FilterMessage.Match;
import io.kringle.pubsub.messages.FilterMessage.OpenFilter;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.protocol.support.PeerBatches;
import io.kringle.pubsub.protocol.support.RelaySubscriber;
import io.kringle.replication.LedgerEpochs;
import io.kringle.ring.Peer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Subscribes with a client's filter, and sends the client what that finds. */
final class HostedFilter implements RelaySubscriber {
  final OpenFilter request;

  /** When the client has last checked it. */
  long checkedAt;

  private final PeerBatches<Match> matches;
  private final Consumer<HostedFilter> end;

  /** Bounded by the window of the subscription. */
  private final Queue<Sent> unacknowledged = new ArrayDeque<>(1);

  private @Nullable Subscription subscription;
  private LedgerEpochs epochs = LedgerEpochs.NONE;

  /** The end of the last match, now and at the last check. */
  private long sent;

  private long sentAtCheck;

  private record Sent(long sequence, Runnable acknowledge) {}

  HostedFilter(OpenFilter request, PeerBatches<Match> matches, Consumer<HostedFilter> end) {
    this.request = request;
    this.matches = matches;
    this.end = end;
  }

  FilterOpened opened(Subscription confirmed, Peer host) {
    subscription = confirmed;
    sent = confirmed.settled();
    return new FilterOpened(host, sent, epochs);
  }

  @Override
  public OptionalInt epoch() {
    return request.epoch().stream().mapToInt(Integer::intValue).findAny();
  }

  /** The client learns of a later epoch from its next filter. */
  @Override
  public void entered(LedgerEpochs latest) {
    epochs = latest;
    if (subscription != null) {
      end.accept(this);
    }
  }

  @Override
  public void received(Event event) {
    received(event, () -> {});
  }

  @Override
  public void received(Event event, Runnable done) {
    unacknowledged.add(new Sent(event.sequence(), done));
    NumberedMessage message = new NumberedMessage(event.sequence(), event.payload(), event.time());
    send(event.sequence(), Optional.of(message), false);
  }

  @Override
  public void passed(long sequence) {
    if (sequence > sent) {
      send(sequence, Optional.empty(), false);
    }
  }

  @Override
  public void missed(MissedMessages gap) {
    passed(gap.from() - 1);
    send(gap.from() + gap.count() - 1, Optional.empty(), true);
  }

  private void send(long upTo, Optional<NumberedMessage> message, boolean isGap) {
    matches.add(request.client(), new Match(request.filter(), sent, upTo, message, isGap));
    sent = upTo;
  }

  @Override
  public void ended(Failure reason) {
    end.accept(this);
  }

  void acknowledge(long settled) {
    // Each acknowledgement may add a message, which the client cannot have yet.
    long upTo = Math.min(settled, sent);
    while (!unacknowledged.isEmpty() && unacknowledged.element().sequence() <= upTo) {
      unacknowledged.remove().acknowledge().run();
    }
  }

  /** Returns whether the client has all that was sent before its previous check. */
  boolean check(FilterPosition position) {
    boolean isWhole = position.received() >= sentAtCheck;
    sentAtCheck = sent;
    return isWhole;
  }

  void cancel() {
    unacknowledged.clear();
    if (subscription != null) {
      subscription.cancel(() -> {});
    }
  }
}
