package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.ListResources;
import io.kringle.leases.messages.LeaseMessage.ListSingletons;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.ListedLease;
import io.kringle.leases.messages.LeaseMessage.Listing;
import io.kringle.leases.protocol.LeaseLine.Kind;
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

  Listing names(ListNames query) {
    Kind kind = query.ofPools() ? Kind.POOL : Kind.LEASE;
    return names(kind, query.prefix(), query.after(), query.limit());
  }

  Listing singletons(ListSingletons query) {
    return names(Kind.SINGLETON, query.prefix(), query.after(), query.limit());
  }

  private Listing names(Kind kind, String prefix, String after, int limit) {
    boolean isFirstPage = after.compareTo(prefix) < 0;
    List<Listed> rows =
        table.lines(kind).tailMap(isFirstPage ? prefix : after, isFirstPage).values().stream()
            .takeWhile(line -> line.name.startsWith(prefix))
            .filter(line -> kind != Kind.LEASE || !line.holders.isEmpty())
            .limit(limit)
            .map(
                line ->
                    kind == Kind.LEASE
                        ? row(line, line.name)
                        : new Listed(line.name, false, Optional.empty()))
            .toList();
    return new Listing(rows, 0, 0, 0);
  }

  Listing resources(ListResources query) {
    LeaseLine line = table.line(query.pool(), Kind.POOL);
    List<Listed> rows =
        Stream.of(line.free, line.holders.navigableKeySet())
            .flatMap(names -> names.tailSet(query.after(), false).stream().limit(query.limit()))
            .sorted()
            .limit(query.limit())
            .map(resource -> row(line, resource))
            .toList();
    return new Listing(rows, line.resources.size(), line.free.size(), line.waiters.size());
  }

  /** The largest count of any bid decides the number of slots. */
  Listing slots(String singleton) {
    LeaseLine line = table.line(singleton, Kind.SINGLETON);
    int count =
        Stream.concat(line.holders.values().stream(), line.waiters.values().stream())
            .mapToInt(lease -> lease.request().bid().orElseThrow().count())
            .max()
            .orElse(0);
    List<Listed> rows =
        IntStream.range(0, count).mapToObj(index -> row(line, Integer.toString(index))).toList();
    return new Listing(rows, count, count - line.holders.size(), line.busierThan(-1).size());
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
        lease.token(),
        Math.max(0, time - lease.grantedAt()),
        lease.request().ttlMillis(),
        !table.isRenewable(lease),
        line.kind == Kind.SINGLETON ? 0 : line.waiters.size());
  }
}
