package io.kringle.pubsub.protocol.cursor;

import io.kringle.SubscribeOptions;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.pubsub.TopicOperations.Subscriber;
import io.kringle.pubsub.TopicOperations.Subscription;
import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.pubsub.messages.FilterMessage.CheckFilters;
import io.kringle.pubsub.messages.FilterMessage.FilterAcks;
import io.kringle.pubsub.messages.FilterMessage.FilterOpened;
import io.kringle.pubsub.messages.FilterMessage.FilterPosition;
import io.kringle.pubsub.messages.FilterMessage.LostFilters;
import io.kringle.pubsub.messages.FilterMessage.Matches;
import io.kringle.pubsub.messages.FilterMessage.OpenFilter;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.support.PeerBatches;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * Holds a client's subscribers with a filter. They take no part in the tree of their topic: the
 * member that owns the client's id filters for them, so the other messages never reach the client.
 */
public final class RemoteFilters {
  /** The interval at which a client checks its filters. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  private static final AskOptions OPENING = AskOptions.within(Duration.ofSeconds(5));
  private static final AskOptions CHECKING = AskOptions.within(Duration.ofSeconds(4));
  private static final int MAX_OPENING = 256;

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final Map<String, Subscribers> topics = new LinkedHashMap<>();
  private final Map<Long, RemoteCursor> cursors = new LinkedHashMap<>();
  private final Window opening = new Window(MAX_OPENING);
  private final PeerBatches<FilterPosition> acks;
  private long numbers;
  private boolean isChecking;

  public RemoteFilters(TopicsContext context, DurableSubscriptions durables) {
    this.context = context;
    this.durables = durables;
    this.acks = new PeerBatches<>(context, _ -> 0, FilterAcks::new);
  }

  public void subscribe(
      String topic,
      Subscriber subscriber,
      SubscribeOptions options,
      Consumer<Result<Subscription>> done) {
    if (topics.size() >= context.config().maxTopics() && !topics.containsKey(topic)) {
      String reason = "this client filters %d topics, which is kringle.topics.max-topics";
      context.fail(done, Failure.Kind.OVERLOADED, reason.formatted(topics.size()));
      return;
    }
    Subscribers subscribers = topics.computeIfAbsent(topic, this::subscribers);
    subscribers.add(subscriber, options, done);
    subscribers.connected(0);
  }

  private Subscribers subscribers(String topic) {
    return new Subscribers(
        context,
        topic,
        (owner, options) -> new RemoteCursor(context, this, topic, owner, options),
        durables,
        () -> topics.remove(topic));
  }

  public int size() {
    return topics.values().stream().mapToInt(Subscribers::size).sum();
  }

  /** Returns the number of a new filter. A host may still have those of an earlier process. */
  long add(RemoteCursor cursor) {
    numbers = numbers == 0 ? 1 + (context.world().random().nextLong() >>> 2) : numbers + 1;
    cursors.put(numbers, cursor);
    checkLater();
    return numbers;
  }

  void remove(long filter) {
    cursors.remove(filter);
    opening.withdraw(filter);
  }

  /** Opens a filter; {@code done} is not called if that was removed meanwhile. */
  void open(OpenFilter request, Consumer<Result<FilterOpened>> done) {
    opening.submitIfAbsent(
        request.filter(),
        release ->
            context
                .routing()
                .ask(
                    context.self().id(),
                    request,
                    OPENING,
                    response -> {
                      if (cursors.containsKey(request.filter())) {
                        done.accept(response.then(RemoteFilters::opened));
                      }
                      release.run();
                    }));
  }

  private static Result<FilterOpened> opened(Message response) {
    return response instanceof FilterOpened opened
        ? Result.ok(opened)
        : Result.failed(Failure.Kind.UNAVAILABLE, "the node has not opened the filter");
  }

  void acknowledge(Peer host, FilterPosition position) {
    acks.add(host, position);
  }

  public void received(Peer from, Matches batch) {
    batch
        .matches()
        .forEach(match ->
            Optional.ofNullable(cursors.get(match.filter()))
                .ifPresent(cursor -> cursor.onMatch(from, match)));
  }

  public void unreachable(Peer peer) {
    cursors.values().stream()
        .filter(cursor -> peer.equals(cursor.host()))
        .toList()
        .forEach(RemoteCursor::reopen);
  }

  private void checkLater() {
    if (!isChecking && !cursors.isEmpty()) {
      isChecking = true;
      context.after(CHECK_INTERVAL, this::check);
    }
  }

  private void check() {
    isChecking = false;
    Map<Peer, List<FilterPosition>> byHost = new LinkedHashMap<>();
    for (RemoteCursor cursor : cursors.values()) {
      Peer host = cursor.host();
      if (host != null) {
        byHost.computeIfAbsent(host, _ -> new ArrayList<>()).add(cursor.report());
      }
    }
    byHost.forEach((host, all) ->
        all.stream()
            .gather(Gatherers.windowFixed(FilterMessage.MAX_BATCH))
            .forEach(some -> check(host, some)));
    checkLater();
  }

  private void check(Peer host, List<FilterPosition> positions) {
    context
        .routing()
        .ask(
            host,
            new CheckFilters(positions),
            CHECKING,
            response -> {
              List<Long> lost =
                  response instanceof Result.Ok<Message>(LostFilters(List<Long> named))
                      ? named
                      : positions.stream().map(FilterPosition::filter).toList();
              lost.forEach(filter ->
                  Optional.ofNullable(cursors.get(filter)).ifPresent(RemoteCursor::reopen));
            });
  }

  public void checkInvariants() {
    topics.values().forEach(Subscribers::checkInvariants);
  }
}
