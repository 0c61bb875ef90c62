package io.kringle.cli.leases;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.leases.http.LeaseJson;
import io.kringle.leases.http.LeasePaths;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Lists the running instances of singletons, which are background jobs with a fixed number of
 * instances.
 */
@Command(name = "singleton", description = "List the instances of singletons.")
public final class SingletonCommand {
  private static String format(LeaseJson.Slot slot) {
    String empty = "no instance, " + Plural.of(slot.candidates(), "node") + " ready";
    return "%s #%s: %s"
        .formatted(
            TerminalEscapes.text(slot.singleton()),
            slot.index(),
            slot.lease().map(LeaseCommand::describe).orElse(empty));
  }

  @Command(
      description =
          "List the slots (one per instance) of each singleton, including vacant ones, with"
              + " lease holder, fencing token and age.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "The start of the names.")
          Optional<String> prefix) {
    NodeClient client = node.client();
    new Pager<>(
            () -> client.get(LeasePaths.SINGLETONS).param("prefix", prefix),
            LeaseJson.SlotPage.class,
            LeaseJson.SlotPage::next)
        .forEach(page -> page.slots().forEach(slot -> node.print(slot, format(slot))));
  }
}
