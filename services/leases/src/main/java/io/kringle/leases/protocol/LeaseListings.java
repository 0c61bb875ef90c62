package io.kringle.leases.protocol;

import io.kringle.leases.messages.LeaseItem.Ticket;
import io.kringle.leases.messages.LeaseMessage.Holding;
import io.kringle.leases.messages.LeaseMessage.ListNames;
import io.kringle.leases.messages.LeaseMessage.ListResources;
import io.kringle.leases.messages.LeaseMessage.Listed;
import io.kringle.leases.messages.LeaseMessage.Listing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the pages that list a shard's leases, pools and resources.
 *
 * @param time the arc's clock
 */
record LeaseListings(LeaseTable table, long time) {

  Listing names(ListNames query) {
    boolean isFirstPage = query.after().compareTo(query.prefix()) < 0;
    List<Listed> rows =
        table
            .lines(query.ofPools())
            .tailMap(isFirstPage ? query.prefix() : query.after(), isFirstPage)
            .values()
            .stream()
            .takeWhile(line -> line.name.startsWith(query.prefix()))
            .filter(line -> line.isPool || !line.holders.isEmpty())
            .limit(query.limit())
            .map(
                line ->
                    line.isPool
                        ? new Listed(line.name, false, Optional.empty())
                        : row(line, line.name))
            .toList();
    return new Listing(rows, 0, 0, 0);
  }

  Listing resources(ListResources query) {
    LeaseLine line = table.line(query.pool(), true);
    List<Listed> rows =
        Stream.of(line.free, line.holders.navigableKeySet())
            .flatMap(names -> names.tailSet(query.after(), false).stream().limit(query.limit()))
            .sorted()
            .limit(query.limit())
            .map(resource -> row(line, resource))
            .toList();
    return new Listing(rows, line.resources.size(), line.free.size(), line.waiters.size());
  }

  private Listed row(LeaseLine line, String resource) {
    return new Listed(
        resource,
        !line.resources.contains(resource),
        Optional.ofNullable(line.holders.get(resource)).map(ticket -> holding(line, ticket)));
  }

  private Holding holding(LeaseLine line, Ticket ticket) {
    return new Holding(
        ticket.request().holder(),
        ticket.token(),
        Math.max(0, time - ticket.grantedAt()),
        ticket.request().ttlMillis(),
        !table.isRenewable(ticket),
        line.waiters.size());
  }
}
