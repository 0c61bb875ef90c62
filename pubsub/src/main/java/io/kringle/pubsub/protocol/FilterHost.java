package io.kringle.pubsub.protocol;

import io.kringle.SubscribeOptions;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.messages.FilterMessage.CheckFilters;
import io.kringle.pubsub.messages.FilterMessage.FilterAcks;
import io.kringle.pubsub.messages.FilterMessage.FilterPosition;
import io.kringle.pubsub.messages.FilterMessage.LostFilters;
import io.kringle.pubsub.messages.FilterMessage.Match;
import io.kringle.pubsub.messages.FilterMessage.Matches;
import io.kringle.pubsub.messages.FilterMessage.OpenFilter;
import io.kringle.pubsub.messages.StartNumbers;
import io.kringle.pubsub.protocol.cursor.RemoteFilters;
import io.kringle.pubsub.protocol.support.PeerBatches;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.pubsub.protocol.tree.TopicTable;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Filters topics for the clients that have asked this member to. A filter ends silently after any
 * trouble; its client finds that out at its next check, and opens another.
 */
final class FilterHost {
  /** The assumed heap of a filter, without its prefix. */
  private static final int FILTER_BYTES = 1_200;

  private static final Duration MAX_SILENCE = RemoteFilters.CHECK_INTERVAL.multipliedBy(5);

  private final TopicsContext context;
  private final TopicTable topics;
  private final PeerBatches<Match> matches;
  private final Map<Key, Entry> filters = new LinkedHashMap<>();
  private boolean isSweeping;

  private record Key(Id client, long filter) {}

  private record Entry(HostedFilter filter, String token, int bytes) {}

  FilterHost(TopicsContext context, TopicTable topics) {
    this.context = context;
    this.topics = topics;
    this.matches =
        new PeerBatches<>(
            context,
            match -> match.message().map(it -> it.payload().size()).orElse(0),
            Matches::new);
    context
        .routing()
        .onDeliver(OpenFilter.class, (_, request, responder) -> open(request, responder));
    context
        .routing()
        .onDeliver(
            CheckFilters.class,
            (delivery, request, responder) -> responder.reply(check(delivery.origin(), request)));
  }

  private void open(OpenFilter request, Responder responder) {
    Key key = new Key(request.client().id(), request.filter());
    String token = context.tokenOf(request.client());
    int bytes = FILTER_BYTES + Character.BYTES * (request.topic() + request.keyPrefix()).length();
    if (context.self().isClient() || filters.containsKey(key)) {
      responder.fail(Failure.Kind.UNAVAILABLE, "this node cannot open the filter");
      return;
    }
    if (!topics.tryReserve(token, bytes)) {
      String reason =
          "node %s has %d filters of clients, which is all that its heap allows this token; raise"
              + " -Xmx, or use more clients";
      responder.fail(
          Failure.Kind.OVERLOADED, reason.formatted(context.self().id().brief(), filters.size()));
      return;
    }
    HostedFilter filter = new HostedFilter(request, matches, this::end);
    filter.checkedAt = context.world().now();
    filters.put(key, new Entry(filter, token, bytes));
    sweepLater();
    SubscribeOptions options =
        SubscribeOptions.DEFAULT
            .from(StartNumbers.start(request.after()))
            .keyPrefix(request.keyPrefix())
            .buffer(request.bufferMessages(), request.bufferBytes());
    topics.subscribe(
        request.topic(), token, filter, options, result -> subscribed(filter, result, responder));
  }

  private void subscribed(HostedFilter filter, Result<Subscription> result, Responder responder) {
    if (result instanceof Result.Ok<Subscription> ok) {
      responder.reply(filter.opened(ok.value(), context.self()));
      filter.checkedAt = context.world().now();
      if (!isOpen(filter)) {
        filter.cancel();
      }
    } else if (result instanceof Result.Failed<Subscription> failed) {
      end(filter);
      responder.fail(failed.failure().kind(), failed.failure().message());
    }
  }

  private static Key keyOf(HostedFilter filter) {
    return new Key(filter.request.client().id(), filter.request.filter());
  }

  private boolean isOpen(HostedFilter filter) {
    Entry entry = filters.get(keyOf(filter));
    return entry != null && entry.filter().equals(filter);
  }

  private void end(HostedFilter filter) {
    if (isOpen(filter)) {
      Entry entry = Objects.requireNonNull(filters.remove(keyOf(filter)));
      topics.release(entry.token(), entry.bytes());
    }
    filter.cancel();
  }

  void received(Peer from, FilterAcks acks) {
    for (FilterPosition position : acks.positions()) {
      Entry entry = filters.get(new Key(from.id(), position.filter()));
      if (entry != null && position.settled() == FilterPosition.CLOSED) {
        end(entry.filter());
      } else if (entry != null) {
        entry.filter().acknowledge(position.settled());
      }
    }
  }

  private LostFilters check(Peer from, CheckFilters request) {
    List<Long> lost = new ArrayList<>();
    for (FilterPosition position : request.positions()) {
      Entry entry = filters.get(new Key(from.id(), position.filter()));
      if (entry != null
          && entry.filter().check(position)
          && context.subscriptionDenial(from, entry.filter().request.topic()).isEmpty()) {
        entry.filter().checkedAt = context.world().now();
        entry.filter().acknowledge(position.settled());
      } else {
        Optional.ofNullable(entry).map(Entry::filter).ifPresent(this::end);
        lost.add(position.filter());
      }
    }
    return new LostFilters(lost);
  }

  private void sweepLater() {
    if (!isSweeping && !filters.isEmpty()) {
      isSweeping = true;
      context.after(RemoteFilters.CHECK_INTERVAL, this::sweep);
    }
  }

  private void sweep() {
    long limit = context.world().now() - MAX_SILENCE.toNanos();
    filters.values().stream()
        .map(Entry::filter)
        .filter(filter -> filter.checkedAt - limit < 0)
        .toList()
        .forEach(this::end);
    isSweeping = false;
    sweepLater();
  }
}
