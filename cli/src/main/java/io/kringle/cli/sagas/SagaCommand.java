package io.kringle.cli.sagas;

import static io.kringle.cli.support.TerminalEscapes.field;

import io.kringle.DurationText;
import io.kringle.KringleSaga;
import io.kringle.KringleSagas;
import io.kringle.SagaStatus;
import io.kringle.cli.client.ClientOptions;
import io.kringle.cli.client.HeaderOptions;
import io.kringle.cli.client.NodeClient;
import io.kringle.cli.client.NodeRequest;
import io.kringle.cli.client.NodeResponse;
import io.kringle.cli.client.Pager;
import io.kringle.cli.support.ArgumentChecks;
import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.Payloads;
import io.kringle.cli.support.Plural;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.http.model.HttpJson;
import io.kringle.http.model.JsonBytes;
import io.kringle.sagas.http.SagaJson;
import io.kringle.sagas.http.SagaPaths;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Starts, inspects and repairs sagas. */
@Command(name = "saga", description = "Start, inspect and repair sagas.")
public final class SagaCommand {
  private static final String STATES = "running|compensating|stuck|completed|compensated";

  /** Selects one saga. */
  static final class SagaId {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the saga.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "ID", description = "The id of the saga.")
    private String id = "";
  }

  /** Selects one stuck saga, or all stuck sagas of a name. */
  static final class StuckSagas {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the saga.")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "ID", description = "The id of the saga.")
    private Optional<String> id = Optional.empty();

    @Option(
        names = "--all",
        description = "Select all stuck sagas of this name, instead of one ID.")
    private boolean isAll;
  }

  /** The number of sagas that were retried or skipped. */
  record Resolved(long resolved) {}

  @Command(
      description =
          "Start a saga, unless it exists already; fail if the existing saga has a"
              + " different input.")
  void start(
      @Mixin ClientOptions node,
      @Mixin HeaderOptions headers,
      @Mixin SagaId saga,
      @Parameters(
              index = "2",
              arity = "0..1",
              paramLabel = "INPUT",
              description = "The input of the saga, usually JSON. Default: standard input.")
          Optional<String> input) {
    node.print(
        headers
            .addTo(node.client().put(SagaPaths.SAGA, saga.name, saga.id))
            .body(Payloads.read(input, "input", KringleSagas.MAX_INPUT_BYTES)),
        SagaJson.Started.class,
        result -> result.started() ? "started" : "already started");
  }

  @Command(description = "List sagas with their state, current step and age.")
  void list(
      @Mixin ClientOptions node,
      @Parameters(
              arity = "0..1",
              paramLabel = "NAME",
              description = "List only sagas with this name. Default: all sagas.")
          Optional<String> name,
      @Option(
              names = "--state",
              paramLabel = "STATE",
              description =
                  "List only sagas that are running, compensating, stuck, completed or"
                      + " compensated.")
          Optional<String> state,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "100",
              description =
                  "Maximum number of sagas to list for each name. Default: ${DEFAULT-VALUE}.")
          long limit) {
    state.ifPresent(given ->
        ArgumentChecks.matches(STATES, "--state", "one of " + STATES.replace("|", ", "), given));
    ArgumentChecks.atLeast(1, "--limit", limit);
    NodeClient client = node.client();
    for (String each :
        name.map(List::of)
            .orElseGet(() -> client.get(SagaPaths.NAMES).read(SagaJson.NameList.class).names())) {
      pages(client, each, state, limit)
          .forEach(page -> page.sagas().forEach(saga -> node.print(saga, line(saga))));
    }
  }

  private static Pager<SagaJson.SagaList> pages(
      NodeClient client, String name, Optional<String> state, long limit) {
    return new Pager<>(
            () -> client.get(SagaPaths.SAGAS, name).param("state", state),
            SagaJson.SagaList.class,
            page -> Pager.afterLast(page.sagas(), KringleSaga.MAX_PAGE_SIZE, SagaStatus::id))
        .limit(limit, KringleSaga.MAX_PAGE_SIZE, SagaJson.SagaList::sagas);
  }

  private static String line(SagaStatus saga) {
    String reason = saga.reason().isEmpty() ? saga.failure() : saga.reason();
    return summary(saga) + (reason.isEmpty() ? "" : "; " + TerminalEscapes.text(reason));
  }

  @Command(description = "Show the steps of a saga and why it waits; exit 3 if it is unknown.")
  void show(
      @Mixin ClientOptions node,
      @Mixin SagaId saga,
      @Option(
              names = "--wait",
              paramLabel = "DURATION",
              description =
                  "Before showing the saga, wait up to this long (at most 5m) until it is"
                      + " completed, compensated or stuck.")
          Optional<Duration> wait) {
    NodeRequest request =
        node.client()
            .get(SagaPaths.SAGA, saga.name, saga.id)
            .param("wait", wait.map(DurationText::of));
    node.print(
        wait.isPresent() ? request.noTimeout() : request, SagaStatus.class, SagaCommand::format);
  }

  @Command(
      description =
          "Retry the failed compensation of one or all stuck sagas; fail if the one is not stuck.")
  void retry(@Mixin ClientOptions node, @Mixin StuckSagas sagas) {
    resolve(node, sagas, SagaPaths.RETRY, "retried");
  }

  @Command(
      description =
          "Skip the failed compensation (undo step) of one or all stuck sagas, and run their"
              + " remaining compensations; fail if the one is not stuck.")
  void skip(@Mixin ClientOptions node, @Mixin StuckSagas sagas) {
    resolve(node, sagas, SagaPaths.SKIP, "skipped");
  }

  /** Goes through the sagas by id, so one that gets stuck again is not resolved twice. */
  private static void resolve(ClientOptions node, StuckSagas sagas, String path, String verb) {
    if (sagas.isAll == sagas.id.isPresent()) {
      throw CommandFailure.usage("give either the ID of a stuck saga or --all");
    }
    NodeClient client = node.client();
    if (sagas.id.isPresent()) {
      client.post(path, sagas.name, sagas.id.get()).send();
      return;
    }
    AtomicLong count = new AtomicLong();
    pages(client, sagas.name, Optional.of("stuck"), Long.MAX_VALUE)
        .forEach(page -> {
          for (SagaStatus saga : page.sagas()) {
            NodeResponse response = client.post(path, sagas.name, saga.id()).exchange();
            // A conflict means that someone else has resolved the saga since it was listed.
            if (response.status() != 409) {
              response.requireSuccess();
              count.incrementAndGet();
            }
          }
        });
    node.print(new Resolved(count.get()), verb + " " + Plural.of(count.get(), "saga"));
  }

  private static String summary(SagaStatus saga) {
    String state = HttpJson.name(saga.state());
    // The current step of an unfinished saga is the one that has the saga's state.
    String step =
        saga.steps().stream()
            .filter(each -> !saga.state().isFinished() && HttpJson.name(each.state()).equals(state))
            .map(each -> " at " + each.name())
            .findFirst()
            .orElse("");
    String age = DurationText.of(Duration.ofSeconds(saga.age().toSeconds()));
    String name = TerminalEscapes.text(saga.name() + " " + saga.id());
    return name + ": " + state + step + ", age " + age;
  }

  private static String format(SagaStatus saga) {
    StringBuilder text =
        new StringBuilder(summary(saga))
            .append(field("reason", saga.reason()))
            .append(field("failure", saga.failure()))
            .append(HeaderOptions.fields(saga.headers()))
            .append(field("input", shown(saga.input()).orElse("")));
    for (SagaStatus.Step step : saga.steps()) {
      String result = shown(step.output()).map(value -> ", result " + value).orElse("");
      text.append(field("step " + step.name(), HttpJson.name(step.state()) + result));
    }
    return text.toString();
  }

  private static Optional<String> shown(Optional<byte[]> bytes) {
    JsonBytes json = JsonBytes.of(bytes);
    return json.value().or(json::base64);
  }
}
