package io.kringle.node;

import io.kringle.ClientList;
import io.kringle.MemberList;
import io.kringle.common.BoundedMap;
import io.kringle.common.Result;
import io.kringle.common.Scheduler;
import io.kringle.common.access.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lists a ring's nodes and resources, and may reuse a {@linkplain RecentListing recent result}.
 * Used in steps of the node.
 *
 * <p>Invariant: a first page is never reused, because operators stop nodes on its verdict.
 */
final class Listings {
  private static final int MAX_SCOPES = 16;

  private final Scheduler scheduler;
  private final Walk walk;
  private final Census census;
  private final RecentListing<MemberList> pages;
  private final RecentListing<ClientList> clients;
  private final Map<NodeMessage.DescribeNode, RecentListing<MemberList>> resources =
      BoundedMap.lru(MAX_SCOPES);

  /** Asks all members. */
  interface Walk {
    void start(
        NodeMessage.DescribeNode request, Duration timeout, Consumer<Result<MemberList>> done);
  }

  /** Asks the given members for their clients. */
  interface Census {
    void start(MemberList ring, Duration timeout, Consumer<ClientList> done);
  }

  Listings(Scheduler scheduler, Walk walk, Census census) {
    this.scheduler = scheduler;
    this.walk = walk;
    this.census = census;
    pages = new RecentListing<>(scheduler);
    clients = new RecentListing<>(scheduler);
  }

  /** Provides the list from which a page is cut. */
  void members(boolean isFirstPage, Duration timeout, Consumer<Result<MemberList>> done) {
    if (isFirstPage || !pages.answers(done)) {
      walk.start(NodeMessage.DescribeNode.ALL, timeout, keeping(pages, done));
    }
  }

  /** Provides a list with the resources that a role may see within some prefixes. */
  void resources(
      Role role, List<String> prefixes, Duration timeout, Consumer<Result<MemberList>> done) {
    NodeMessage.DescribeNode request = new NodeMessage.DescribeNode(Optional.of(role), prefixes);
    RecentListing<MemberList> kept =
        resources.computeIfAbsent(request, first -> new RecentListing<>(scheduler));
    if (!kept.answers(done)) {
      walk.start(request, timeout, keeping(kept, done));
    }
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

  void clients(Duration timeout, Consumer<Result<ClientList>> done) {
    long begun = scheduler.now();
    if (!clients.answers(done)) {
      walk.start(
          NodeMessage.DescribeNode.ALL,
          timeout,
          result -> result.proceed(done, ring -> count(ring, begun, timeout, done)));
    }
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
