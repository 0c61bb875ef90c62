package io.kringle.cli.leases;

import io.kringle.DurationText;
import io.kringle.LeaseStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.leases.http.LeaseJson;
import io.kringle.leases.http.LeasePaths;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Lists and revokes leases. */
@Command(
    name = "lease",
    description = "Run a command under a lease; list and revoke leases.",
    subcommands = LeaseRunCommand.class)
public final class LeaseCommand {
  static String describe(LeaseStatus lease) {
    Duration age = lease.age();
    return "held by %s, token %s, age %s:%02d:%02d, ttl %s%s%s"
        .formatted(
            TerminalEscapes.text(
                lease.holder()
                    + lease.client().map(client -> " (" + client.describe() + ")").orElse("")),
            lease.token(),
            age.toHours(),
            age.toMinutesPart(),
            age.toSecondsPart(),
            DurationText.of(lease.ttl()),
            lease.waiters() == 0 ? "" : ", " + Plural.of(lease.waiters(), "waiter"),
            lease.revoked() ? ", revoked" : "");
  }

  private static String format(LeaseStatus lease) {
    return TerminalEscapes.text(lease.name()) + ": " + describe(lease);
  }

  @Command(description = "List the held leases with their holder, fencing token and age.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "The start of the names.")
          Optional<String> prefix) {
    NodeClient client = node.client();
    new Pager<>(
            () -> client.get(LeasePaths.LEASES).param("prefix", prefix),
            LeaseJson.LeasePage.class,
            LeaseJson.LeasePage::next)
        .forEach(page -> page.leases().forEach(lease -> node.print(lease, format(lease))));
  }

  @Command(description = "Show the holder of a lease; exit 3 if the lease is free.")
  void show(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "NAME", description = "The lease.") String name) {
    node.print(node.client().get(LeasePaths.LEASE, name), LeaseStatus.class, LeaseCommand::format);
  }

  @Command(
      description = {
        "Take a lease from its holder; exit 3 if the lease is free.",
        "Another client can acquire the revoked lease once its holder has released it or"
            + " its time to live has elapsed."
      })
  void revoke(
      @Mixin ClientOptions node,
      @Parameters(index = "0", paramLabel = "NAME", description = "The lease or pool.") String name,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "FENCE",
              description =
                  "Fencing token of the lease to revoke. If omitted, the lease is revoked whoever"
                      + " holds it. Required if NAME is a pool of leased resources.")
          Optional<Long> fence) {
    NodeClient client = node.client();
    long token =
        fence.orElseGet(() -> client.get(LeasePaths.LEASE, name).read(LeaseStatus.class).token());
    client.post(LeasePaths.REVOKE, name, Long.toString(token)).send();
  }
}
