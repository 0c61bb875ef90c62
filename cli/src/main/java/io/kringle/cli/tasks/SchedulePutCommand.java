package io.kringle.cli.tasks;

import com.fasterxml.jackson.databind.JsonNode;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.Query;
import io.kringle.cli.support.Exit;
import io.kringle.cli.support.Payloads;
import java.net.http.HttpRequest;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schedule put Q NAME [BODY]}. */
@Command(
    name = "put",
    description = "Have a task added to a queue again and again; say --cron, --every or --once.",
    mixinStandardHelpOptions = true)
final class SchedulePutCommand implements Callable<Integer> {
  @Mixin private final ClientOptions node = new ClientOptions();
  @Mixin private final ScheduleCommand.Named named = new ScheduleCommand.Named();

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "BODY",
      description = "Each task; read from standard input if it is left out.")
  private Optional<String> body = Optional.empty();

  @Option(
      names = "--cron",
      paramLabel = "LINE",
      description = "A crontab(5) expression, such as '0 3 * * mon-fri' or @daily.")
  private Optional<String> cron = Optional.empty();

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone of that, such as Europe/Berlin. Default: UTC.")
  private Optional<String> zone = Optional.empty();

  @Option(names = "--every", paramLabel = "TIME", description = "Each time that so much passes.")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--once",
      paramLabel = "TIME",
      description = "At one time of day, such as 2030-12-24T18:00:00+01:00.")
  private Optional<String> once = Optional.empty();

  @Option(
      names = "--missed",
      paramLabel = "N",
      description = "Make up for at most N missed times, in order; 0 to 100. Default: 1.")
  private Optional<Integer> missed = Optional.empty();

  @Option(
      names = "--overlaps",
      description = "Add a task also if the one before has no outcome yet.")
  private boolean overlaps;

  @Override
  public Integer call() throws InterruptedException {
    NodeClient http = node.connect();
    Query query = new Query();
    query.add("cron", cron);
    query.add("zone", zone);
    query.add("every", every);
    query.add("once", once);
    query.add("missed", missed);
    query.add("overlaps", Optional.of(overlaps));
    HttpRequest request =
        http.request(named.path() + query)
            .PUT(HttpRequest.BodyPublishers.ofByteArray(Payloads.ofTask(body)))
            .build();
    JsonNode schedule = NodeClient.json(NodeClient.expect(http.send(request), 200));
    System.out.println(node.json() ? schedule.toString() : ScheduleCommand.line(schedule));
    return Exit.DONE;
  }
}
