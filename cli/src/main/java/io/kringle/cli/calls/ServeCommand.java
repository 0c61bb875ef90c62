package io.kringle.cli.calls;

import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.worker.CommandWorker;
import io.kringle.cli.worker.Executables;
import io.kringle.cli.worker.GraceOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code serve NAME -- COMMAND}: a service that runs a command for each request. */
@Command(
    name = "serve",
    description = {
      "Be a service of the node: run a command for each request, until interrupted. Its standard"
          + " input is the request, its standard output the answer; if it exits with another code"
          + " than 0, the caller is told that it failed, with the end of its standard error.",
      "A command that takes longer than the caller waits gets a signal to end (SIGTERM), and is"
          + " killed if it has not ended five seconds later. With --deduplicate it has an hour"
          + " more.",
      "The command finds the key in $$KRINGLE_KEY, and the id of the request in $$KRINGLE_REQUEST."
          + " It inherits the environment, except for $$KRINGLE_TOKEN.",
      "A request goes to the node that owns its key: serve at every node that is to answer."
    },
    mixinStandardHelpOptions = true)
final class ServeCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final GraceOption grace = new GraceOption();

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the service.")
  private String service = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments, after --.")
  private List<String> command = List.of();

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "So many requests are handled at a time. Default: as many as processors.")
  private int concurrency = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--deduplicate",
      paramLabel = "TIME",
      description =
          "Handle each request once, and remember its answer for so long, such as 24h: a caller"
              + " that asks again gets that.")
  private Optional<String> remembered = Optional.empty();

  @Option(
      names = "--idempotent",
      description =
          "With --deduplicate: a request may be handled again if its node or this process is lost.")
  private boolean isIdempotent;

  @Option(
      names = "--needs",
      paramLabel = "AMOUNTS",
      description = "What each request takes of the node's capacity, such as cpu=1,memory=64MB.")
  private Optional<String> needs = Optional.empty();

  @Option(
      names = "--anywhere",
      description = "With --needs: other nodes may handle what this one has no room for.")
  private boolean isAnywhere;

  @Override
  public Integer call() throws InterruptedException {
    ArgumentChecks.name("service", service);
    ArgumentChecks.atLeast(1, "--concurrency", concurrency);
    Query query = new Query();
    query.add("deduplicate", remembered);
    query.add("idempotent", Optional.of(isIdempotent).filter(is -> is));
    query.add("needs", needs);
    query.add("anywhere", Optional.of(isAnywhere).filter(is -> is));
    Executables.require(command.get(0));
    return new CommandWorker(
            node.connect(),
            CommandWorker.Kind.SERVING,
            service,
            concurrency,
            command,
            request ->
                Map.of(
                    "KRINGLE_KEY", request.path("key").asText(),
                    "KRINGLE_REQUEST", request.path("request").asText()))
        .forever(NodeClient.service(service), query, grace.time());
  }
}
