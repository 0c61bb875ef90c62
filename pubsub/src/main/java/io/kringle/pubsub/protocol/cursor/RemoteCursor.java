package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.messages.FilterMessage.FilterOpened;
import io.kringle.pubsub.messages.FilterMessage.FilterPosition;
import io.kringle.pubsub.messages.FilterMessage.Match;
import io.kringle.pubsub.messages.FilterMessage.OpenFilter;
import io.kringle.pubsub.messages.NumberedMessage;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Peer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The cursor of a client's subscriber with a filter, which a member of the ring applies. Each match
 * names the end of the one before, so a loss shows. The cursor then opens another filter at its
 * position, as it does when its host is gone.
 */
final class RemoteCursor extends Cursor {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final long NO_FILTER = 0;

  private final RemoteFilters filters;

  /** Bounded by the window of the host. */
  private final Queue<Match> queue = new ArrayDeque<>(1);

  private long filter = NO_FILTER;

  /** Null until the filter is confirmed. */
  private @Nullable Peer host;

  /** The end of the last match of the filter. */
  private long received;

  private long acknowledged;

  /** Whether the host's window has a message, so that an acknowledgement is worth sending. */
  private boolean hasDelivered;

  RemoteCursor(
      TopicsContext context,
      RemoteFilters filters,
      String topic,
      Owner owner,
      SubscribeOptions options) {
    super(context, topic, owner, options);
    this.filters = filters;
  }

  @Override
  void seek(Start from, OptionalInt readIn, long last, Runnable positioned) {
    request(StartNumbers.of(from), readIn.stream().boxed().findAny(), positioned);
  }

  /** Replaces a filter that is confirmed. */
  void reopen() {
    if (host != null) {
      request(position(), Optional.of(epoch), () -> {});
    }
  }

  private void request(long after, Optional<Integer> readIn, Runnable positioned) {
    drop();
    if (isClosed) {
      return;
    }
    long number = filters.add(this);
    filter = number;
    OpenFilter request =
        new OpenFilter(
            context.self(),
            number,
            topic,
            options.keyPrefix(),
            after,
            readIn,
            Math.min(options.bufferMessages(), OpenFilter.MAX_BUFFER_MESSAGES),
            Math.min(options.bufferBytes(), OpenFilter.MAX_BUFFER_BYTES));
    filters.open(
        request,
        result -> {
          if (result instanceof Result.Ok<FilterOpened> ok) {
            opened(ok.value(), positioned);
          } else if (result instanceof Result.Failed<FilterOpened> failed) {
            refused(failed.failure(), () -> retry(number, after, readIn, positioned));
          }
        });
  }

  private void refused(Failure failure, Runnable retry) {
    if (failure.kind() == Failure.Kind.PERMISSION_DENIED
        || (failure.kind() == Failure.Kind.OVERLOADED && !isOpen)) {
      owner.cutOff(failure);
    } else {
      context.after(RETRY_DELAY, retry);
    }
  }

  private void retry(long failed, long after, Optional<Integer> readIn, Runnable positioned) {
    if (filter == failed) {
      request(after, readIn, positioned);
    }
  }

  private void opened(FilterOpened response, Runnable positioned) {
    if (isOpen) {
      var _ = follow(response.epochs());
    } else {
      startAt(response.after() + 1, response.epochs());
    }
    Peer from = response.host();
    host = from;
    received = response.after();
    acknowledged = received;
    // Matches may overtake a response that was sent again.
    List<Match> early = List.copyOf(queue);
    queue.clear();
    long number = filter;
    positioned.run();
    early.stream().takeWhile(_ -> filter == number).forEach(match -> onMatch(from, match));
  }

  void onMatch(Peer from, Match match) {
    if (host == null) {
      if (queue.size() < OpenFilter.MAX_BUFFER_MESSAGES) {
        queue.add(match);
      }
    } else if (!host.equals(from) || match.upTo() <= received) {
      context.counters().repeated++;
    } else if (match.after() != received) {
      reopen();
    } else {
      received = match.upTo();
      queue.add(match);
      advance();
    }
  }

  @Override
  void deliverAvailable() {
    while (isOpen && host != null && !queue.isEmpty() && offer(queue.element())) {
      queue.poll();
    }
    if (isOpen) {
      var _ = makeRoom(0);
    }
  }

  /** Returns whether the cursor is past a match. */
  private boolean offer(Match match) {
    if (match.upTo() < next) {
      return true;
    }
    if (match.isGap()) {
      miss(match.upTo() + 1);
      return true;
    }
    Optional<NumberedMessage> message =
        match.message().map(item -> reassembler.find(match.upTo()).orElse(item));
    if (!makeRoom(message.map(reassembler::size).orElse(0))) {
      return false;
    }
    if (message.isPresent()) {
      next = match.upTo();
      hasDelivered = true;
      return tryDeliver(message.get());
    }
    next = match.upTo() + 1;
    tellPosition();
    return true;
  }

  @Override
  void advanced() {
    if (host != null && isOpen && settled() > acknowledged) {
      acknowledged = settled();
      if (hasDelivered) {
        filters.acknowledge(host, report());
      }
      hasDelivered = !outstanding.isEmpty();
    }
  }

  /** Unlike {@link #doneUpTo}, it passes a gap, which takes no place in the host's window. */
  private long settled() {
    return outstanding.first(next) - 1;
  }

  FilterPosition report() {
    return new FilterPosition(filter, received, settled());
  }

  @Nullable Peer host() {
    return host;
  }

  @Override
  void close() {
    super.close();
    drop();
  }

  private void drop() {
    if (host != null) {
      filters.acknowledge(host, new FilterPosition(filter, received, FilterPosition.CLOSED));
    }
    filters.remove(filter);
    filter = NO_FILTER;
    host = null;
    queue.clear();
  }
}
