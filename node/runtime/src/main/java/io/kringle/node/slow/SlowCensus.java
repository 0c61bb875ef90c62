package io.kringle.node.slow;

import io.kringle.ClientList;
import io.kringle.MemberList;
import io.kringle.RingMember;
import io.kringle.SlowOperations;
import io.kringle.common.Async;
import io.kringle.common.Result;
import io.kringle.node.slow.SlowMessage.ListSlow;
import io.kringle.node.slow.SlowMessage.SlowList;
import io.kringle.node.spi.LayerContext;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.routing.AskOptions;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/** Merges the slow logs of all members. Used once, in steps of the node. */
public final class SlowCensus {
  private static final AskOptions TIMEOUT = AskOptions.within(Duration.ofSeconds(2));

  /** Keeps the responses in flight well below the size of a send queue. */
  private static final int CONCURRENCY = 8;

  private static final Comparator<Found> BY_DURATION =
      Comparator.comparing(Found::request, SlowLog.BY_DURATION);

  private final Routing routing;
  private final MemberList ring;
  private final Map<String, String> names = new HashMap<>();
  private final PriorityQueue<Found> slowest = new PriorityQueue<>(BY_DURATION);

  private record Found(Id member, SlowLog.Slow request) {}

  /** Prepares a census of the members that have responded. */
  public SlowCensus(Routing routing, MemberList ring, ClientList clients) {
    this.routing = routing;
    this.ring = ring;
    ring.members().forEach(member -> names.put(member.id(), member.name()));
    clients.clients().forEach(client -> names.put(client.id(), client.name()));
  }

  /** Serves this node's slow log. */
  public static void serve(LayerContext node) {
    node.routing()
        .onDeliver(
            ListSlow.class,
            (delivery, request, responder) ->
                responder.reply(new SlowList(node.ring().self().id(), node.slowLog().list())));
  }

  /** Asks the members; fails only if this node's token does not permit that. */
  public Async<SlowOperations> list() {
    boolean isPartial =
        ring.partial()
            || ring.members().stream()
                .anyMatch(each -> each.state() == RingMember.State.UNREACHABLE);
    return Async.all(ring.reports(), CONCURRENCY, member -> ask(Id.ofHex(member.id())))
        .map(responses ->
            new SlowOperations(
                slowest.stream().sorted(BY_DURATION.reversed()).map(this::describe).toList(),
                isPartial || responses.contains(false)));
  }

  private Async<Boolean> ask(Id member) {
    return done ->
        routing.ask(
            member,
            new ListSlow(),
            TIMEOUT,
            result ->
                done.accept(
                    result
                        .denial()
                        .map(Result::<Boolean>failed)
                        .orElseGet(() -> Result.ok(add(member, result)))));
  }

  private boolean add(Id member, Result<Message> result) {
    if (!(result instanceof Result.Ok<Message> ok
        && ok.value() instanceof SlowList list
        && list.member().equals(member))) {
      return false;
    }
    for (SlowLog.Slow request : list.requests()) {
      slowest.add(new Found(member, request));
      if (slowest.size() > SlowOperations.MAX_LISTED) {
        slowest.remove();
      }
    }
    return true;
  }

  private SlowOperations.Entry describe(Found found) {
    SlowLog.Slow request = found.request();
    return new SlowOperations.Entry(
        Instant.ofEpochMilli(request.time()),
        name(found.member()),
        request.operation(),
        request.target(),
        name(request.sender()),
        request.token(),
        Duration.ofNanos(request.nanos()),
        Duration.ofNanos(request.waitingNanos()),
        Duration.ofNanos(request.replicatingNanos()));
  }

  private String name(Id node) {
    return names.getOrDefault(node.toString(), node.brief());
  }
}
