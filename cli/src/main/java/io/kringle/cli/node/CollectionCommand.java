package io.kringle.cli.node;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.http.model.AdminPaths;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Groups the commands for a feature's data that is suspended because its code has failed. */
@Command(name = "collection", description = "Delete a collection that is suspended after a fault.")
public final class CollectionCommand {
  @Command(
      description = {
        "Delete a suspended collection, such as a partition of a queue, with all its data.",
        "This cannot be undone. See 'Suspended collection' in the operations guide."
      })
  void delete(
      @Mixin ClientOptions node,
      @Parameters(paramLabel = "ID", description = "The id that 'kringle status' shows.")
          String id) {
    ArgumentChecks.matches("[0-9a-f]{40}", "ID", "40 hexadecimal digits from 'status'", id);
    node.singleClient().delete(AdminPaths.COLLECTION, id).timeout(Duration.ofMinutes(1)).send();
    node.print(Map.of("deleted", id), "deleted");
  }
}
