package io.kringle.leases.protocol;

import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.leases.messages.LeaseMessage.Kind;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.ListResources;
import io.kringle.leases.messages.LeaseMessage.ListSlots;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.ListedLease;
import io.kringle.leases.messages.LeaseMessage.Listing;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the paged listings of leases, resource pools and singletons, for one shard of the lease
 * names.
 *
 * @param time the arc's clock
 */
record LeaseListings(LeaseTable table, long time) {

  /** Returns the first rows of some pages, in name order. */
  static List<Listed> merge(List<List<Listed>> pages, int limit) {
    return pages.stream()
        .flatMap(List::stream)
        .sorted(Comparator.comparing(Listed::name))
        .limit(limit)
        .toList();
  }

  List<Listed> names(ListNames query) {
    Kind kind = query.kind();
    String prefix = query.prefix();
    String after = query.after();
    boolean isFirstPage = after.compareTo(prefix) < 0;
    return table.lines(kind).tailMap(isFirstPage ? prefix : after, isFirstPage).values().stream()
        .takeWhile(line -> line.name.startsWith(prefix))
        .filter(line -> kind != Kind.LEASE || !line.holders.isEmpty())
        .limit(query.limit())
        .map(line ->
            kind == Kind.LEASE
                ? row(line, line.name)
                : new Listed(line.name, false, Optional.empty()))
        .toList();
  }

  Result<Listing> resources(ListResources query) {
    LeaseLine line = table.line(query.pool(), Kind.POOL);
    List<Listed> rows =
        Stream.of(line.free, line.holders.navigableKeySet())
            .flatMap(names -> names.tailSet(query.after(), false).stream().limit(query.limit()))
            .sorted()
            .limit(query.limit())
            .map(resource -> row(line, resource))
            .toList();
    return Result.ok(
        new Listing(rows, line.resources.size(), line.free.size(), line.waiters.size()));
  }

  /** The largest count of any bid decides the number of slots. */
  Result<Listing> slots(ListSlots query) {
    LeaseLine line = table.line(query.singleton(), Kind.SINGLETON);
    int count =
        Stream.concat(line.holders.values().stream(), line.waiters.values().stream())
            .mapToInt(lease -> lease.request().bid().orElseThrow().count())
            .max()
            .orElse(0);
    List<Listed> rows =
        IntStream.range(0, count).mapToObj(index -> row(line, Integer.toString(index))).toList();
    return Result.ok(
        new Listing(rows, count, count - line.holders.size(), line.busierThan(-1).size()));
  }

  private Listed row(LeaseLine line, String resource) {
    return new Listed(
        resource,
        !line.resources.contains(resource),
        Optional.ofNullable(line.holders.get(resource)).map(lease -> lease(line, lease)));
  }

  private ListedLease lease(LeaseLine line, StoredLease lease) {
    return new ListedLease(
        lease.request().holder(),
        lease.node().id(),
        lease.client(),
        lease.token(),
        Math.max(0, time - lease.grantedAt()),
        lease.request().ttlMillis(),
        !table.isRenewable(lease),
        line.kind == Kind.SINGLETON ? 0 : line.waiters.size());
  }
}
