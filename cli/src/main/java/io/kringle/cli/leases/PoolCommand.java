package io.kringle.cli.leases;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.kringle.PoolStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.leases.http.LeaseJson;
import io.kringle.leases.http.LeasePaths;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds, removes and lists the leasable resources of a pool, such as IP addresses. */
@Command(
    name = "pool",
    description = {
      "Manage pools of resources that clients lease.",
      "A pool is a set of named resources, each leased to one client at a time."
    })
public final class PoolCommand {
  static final class ResourceNames {
    @Parameters(index = "0", paramLabel = "POOL", description = "The pool.")
    String pool = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "RESOURCE",
        description = "The names of the resources.")
    List<String> resources = List.of();
  }

  @Command(
      description = "Add named resources to a pool for clients to lease; duplicates are ignored.")
  void add(@Mixin ClientOptions node, @Mixin ResourceNames names) {
    NodeClient client = node.client();
    names.resources.forEach(
        resource -> client.put(LeasePaths.RESOURCE, names.pool, resource).send());
  }

  @Command(
      description =
          "Remove resources from a pool. Clients that currently lease them keep their leases.")
  void remove(@Mixin ClientOptions node, @Mixin ResourceNames names) {
    NodeClient client = node.client();
    names.resources.forEach(
        resource -> client.delete(LeasePaths.RESOURCE, names.pool, resource).send());
  }

  @Command(
      description =
          "List the resources of one or all pools, with the holder, fencing token and age"
              + " of each lease.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(arity = "0..1", paramLabel = "POOL", description = "The pool.")
          Optional<String> pool) {
    NodeClient client = node.client();
    if (pool.isPresent()) {
      printResources(node, client, pool.get());
      return;
    }
    new Pager<>(
            () -> client.get(LeasePaths.POOLS), LeaseJson.PoolPage.class, LeaseJson.PoolPage::next)
        .forEach(page -> page.pools().forEach(name -> printResources(node, client, name)));
  }

  private static void printResources(ClientOptions node, NodeClient client, String pool) {
    new Pager<>(
            () -> client.get(LeasePaths.POOL, pool),
            LeaseJson.ResourcePage.class,
            LeaseJson.ResourcePage::next)
        .forEach(page -> page.pool().resources().forEach(each -> print(node, pool, each)));
  }

  /** A resource with the name of its pool, because the command lists several pools. */
  record Line(String pool, @JsonUnwrapped PoolStatus.Member member) {}

  private static void print(ClientOptions node, String pool, PoolStatus.Member resource) {
    String name = TerminalEscapes.text(pool + ": " + resource.resource());
    String state = resource.lease().map(LeaseCommand::describe).orElse("free");
    node.print(
        new Line(pool, resource), name + ": " + state + (resource.removed() ? ", removed" : ""));
  }
}
