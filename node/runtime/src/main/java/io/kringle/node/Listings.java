package io.kringle.node;

import io.kringle.ClientList;
import io.kringle.MemberList;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.access.Role;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Serves the listings that may reuse a {@linkplain RecentListing recent result}. Used in steps of
 * the node.
 *
 * <p>Invariant: a first page is never reused, because operators stop nodes on its verdict.
 */
final class Listings {
  private final Scheduler scheduler;
  private final Census census;
  private final RecentListing<MemberList> pages;
  private final RecentListing<ClientList> clients;
  private final Map<Role, RecentListing<MemberList>> resources = new EnumMap<>(Role.class);

  /** Asks all members; {@code part} is as in {@link NodeMessage.DescribeNode}. */
  interface Walk {
    void start(Optional<Role> part, Duration timeout, Consumer<Result<MemberList>> done);
  }

  /** Asks the given members for their clients. */
  interface Census {
    void start(MemberList ring, Duration timeout, Consumer<ClientList> done);
  }

  Listings(Scheduler scheduler, Census census) {
    this.scheduler = scheduler;
    this.census = census;
    pages = new RecentListing<>(scheduler);
    clients = new RecentListing<>(scheduler);
  }

  /** Provides the list from which a page is cut. */
  void members(
      Walk walk, boolean isFirstPage, Duration timeout, Consumer<Result<MemberList>> done) {
    pages
        .get()
        .filter(recent -> !isFirstPage)
        .ifPresentOrElse(
            recent -> done.accept(Result.ok(recent)),
            () -> walk.start(Optional.empty(), timeout, keeping(pages, done)));
  }

  /** Provides a list with the resources that a role may see. */
  void resources(Walk walk, Role role, Duration timeout, Consumer<Result<MemberList>> done) {
    RecentListing<MemberList> kept =
        resources.computeIfAbsent(role, first -> new RecentListing<>(scheduler));
    kept.get()
        .ifPresentOrElse(
            recent -> done.accept(Result.ok(recent)),
            () -> walk.start(Optional.of(role), timeout, keeping(kept, done)));
  }

  private static Consumer<Result<MemberList>> keeping(
      RecentListing<MemberList> kept, Consumer<Result<MemberList>> done) {
    return result -> {
      if (result instanceof Result.Ok<MemberList> ok) {
        kept.put(ok.value(), ok.value().members().size());
      }
      done.accept(result);
    };
  }

  void clients(Walk walk, Duration timeout, Consumer<Result<ClientList>> done) {
    long begun = scheduler.now();
    clients
        .get()
        .ifPresentOrElse(
            recent -> done.accept(Result.ok(recent)),
            () ->
                walk.start(
                    Optional.empty(),
                    timeout,
                    result -> result.proceed(done, ring -> count(ring, begun, timeout, done))));
  }

  private void count(
      MemberList ring, long begun, Duration timeout, Consumer<Result<ClientList>> done) {
    int members = ring.members().size();
    Duration left =
        timeout
            .multipliedBy(1 + members / RingWalk.RESPONSES_PER_TIMEOUT)
            .minusNanos(scheduler.now() - begun);
    census.start(
        ring,
        left.isNegative() ? Duration.ZERO : left,
        found -> {
          clients.put(found, members);
          done.accept(Result.ok(found));
        });
  }
}
