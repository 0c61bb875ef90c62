package io.kringle.transport.tcp.tunnel;

import io.kringle.common.io.ConnectionFailures;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a node both directly and through other nodes, and keeps the first connection, in the
 * manner of Happy Eyeballs (RFC 8305). Each attempt starts when the others have failed or have had
 * their head start, and the first connection that leads to the member wins.
 */
final class RouteRace {
  /** The time before the next attempt joins those that have got no response. */
  static final Duration HEAD_START = Duration.ofMillis(200);

  private static final String SILENT = ConnectionFailures.TIMED_OUT;

  private final EventLoop loop;
  private final Dialer dialer;
  private final Peer member;
  private final TunnelRequest request;
  private final Plan plan;
  private final Listener listener;
  private final Deque<Endpoint> waiting;
  private final Set<TunnelExchange> running = new LinkedHashSet<>();
  private final List<Future<?>> timers = new ArrayList<>();
  private final Map<Endpoint, String> reasons = new LinkedHashMap<>();
  private @Nullable Future<?> next;
  private boolean isConfirmed;
  private boolean hasDirectFailed;
  private boolean isOver;

  /**
   * The attempts of a race.
   *
   * @param entries the entry addresses in order; one may occur repeatedly
   * @param needsEntry whether the advertised address has failed before, and is not worth a wait
   * @param pause the time before which no entry address is dialled
   */
  record Plan(List<Endpoint> entries, boolean needsEntry, Duration pause, Duration timeout) {}

  /** Receives the outcome of a race, once. */
  interface Listener {
    /** {@code directFailure} says what has become of the advertised address, unless that won. */
    void won(Channel channel, TunnelRoute route, String directFailure);

    void lost(DialFailure failure);
  }

  RouteRace(EventLoop loop, Dialer dialer, Peer member, Id ring, Plan plan, Listener listener) {
    this.loop = loop;
    this.dialer = dialer;
    this.member = member;
    this.request = new TunnelRequest(member.id(), TunnelRequest.hash(ring), false);
    this.plan = plan;
    this.listener = listener;
    this.waiting = new ArrayDeque<>(plan.entries());
  }

  /** Starts with the advertised address, for which it uses {@code direct}. */
  void start(Dialer direct) {
    long begun = System.nanoTime();
    Duration headStart = plan.needsEntry() ? HEAD_START.dividedBy(10) : HEAD_START;
    timers.add(loop.schedule(this::giveUp, plan.timeout().toNanos(), TimeUnit.NANOSECONDS));
    nextAfter(headStart.plus(plan.pause()));
    attempt(
        direct,
        member.endpoint(),
        () -> {
          if (waiting.size() == plan.entries().size()) {
            nextAfter(plan.pause().minusNanos(System.nanoTime() - begun));
          }
        });
  }

  private void attempt(Dialer with, Endpoint address, Runnable afterFailure) {
    reasons.putIfAbsent(address, SILENT);
    TunnelExchange exchange =
        new TunnelExchange(
            request,
            (channel, entry) -> won(channel, new TunnelRoute(member, address, entry)),
            failure -> failed(address, failure, afterFailure));
    running.add(exchange);
    exchange.start(with, address);
  }

  private void tryNextEntry() {
    if (!waiting.isEmpty()) {
      nextAfter(HEAD_START);
      attempt(dialer, waiting.remove(), () -> nextAfter(Duration.ZERO));
    }
  }

  private void nextAfter(Duration delay) {
    if (next != null) {
      next.cancel(false);
    }
    next = loop.schedule(this::tryNextEntry, delay.toNanos(), TimeUnit.NANOSECONDS);
    timers.add(next);
  }

  private void failed(Endpoint address, DialFailure failure, Runnable afterFailure) {
    running.removeIf(TunnelExchange::isOver);
    reasons.put(address, failure.reason());
    hasDirectFailed |= address.equals(member.endpoint());
    if (failure.isConfirmed()) {
      isConfirmed = true;
      waiting.clear();
    }
    if ((running.isEmpty() && waiting.isEmpty())
        || (isConfirmed && (hasDirectFailed || plan.needsEntry()))) {
      giveUp();
    } else {
      afterFailure.run();
    }
  }

  private void won(Channel channel, TunnelRoute route) {
    end();
    listener.won(channel, route, reasons.getOrDefault(member.endpoint(), SILENT));
  }

  /** Ends the race without a connection, unless it has ended. */
  void giveUp() {
    if (!isOver) {
      end();
      String text =
          reasons.entrySet().stream()
              .map(each -> prefix(each.getKey()) + each.getValue())
              .collect(Collectors.joining("; "));
      listener.lost(new DialFailure(text, isConfirmed));
    }
  }

  private String prefix(Endpoint address) {
    return address.equals(member.endpoint()) ? "" : "through " + address + ": ";
  }

  private void end() {
    isOver = true;
    timers.forEach(timer -> timer.cancel(false));
    running.forEach(TunnelExchange::cancel);
  }

  boolean isOver() {
    return isOver;
  }
}
