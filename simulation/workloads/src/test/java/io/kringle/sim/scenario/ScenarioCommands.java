package io.kringle.sim.scenario;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands of scenarios. What they mean is said at {@link Scenario}. */
final class ScenarioCommands {
  /** Longer than it takes until a dead member is replaced. */
  private static final Duration QUIET = Duration.ofSeconds(15);

  /** No command takes longer, in virtual time. */
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private static final BooleanSupplier OVER = () -> true;
  private static final String BACKGROUND = " &";

  private final ScenarioTrace trace = new ScenarioTrace();
  private final ScenarioClient client = new ScenarioClient(this::ring, trace);
  private Optional<ScenarioRing> ring = Optional.empty();

  private final List<Command> commands =
      Stream.concat(
              Stream.of(
                  new Command("ring COUNT seed=SEED", this::form),
                  new Command("join NODES…", words -> enter(words, name -> ring().add(name))),
                  new Command(
                      "restart NODES…", words -> enter(words, name -> ring().restart(name))),
                  new Command("crash NODES…", words -> each(words, ScenarioNode::crash)),
                  new Command("vanish NODES…", words -> each(words, ScenarioNode::vanish)),
                  new Command("lose-disk NODES…", words -> each(words, ScenarioNode::loseDisk)),
                  new Command("back-up NODES…", words -> each(words, ScenarioNode::backUp)),
                  new Command("restore NODES…", words -> each(words, ScenarioNode::restore)),
                  new Command("stop NODE", words -> end(words, ScenarioNode::stop)),
                  new Command("leave NODE", words -> end(words, ScenarioNode::leave)),
                  new Command("partition SIDES…", this::partition),
                  new Command("heal", words -> now(() -> ring().heal())),
                  new Command("advance TIME", this::advance),
                  new Command("await quiet", words -> quiet()),
                  new Command("await leader KEY", this::awaitLeader),
                  new Command("await message", words -> message()),
                  new Command("trace none", words -> now(() -> ring().trace(List.of()))),
                  new Command(
                      "trace KINDS…", words -> now(() -> ring().trace(list(words, "KINDS")))),
                  new Command("focus KEYS…", words -> now(() -> ring().focus(list(words, "KEYS")))),
                  new Command(
                      "show arc KEY", words -> show(ring().describeReplicas(words.get("KEY")))),
                  new Command(
                      "show health NODE",
                      words -> show(ring().node(words.get("NODE")).stack().health().problems())),
                  new Command("show rings", words -> show(ring().views()))),
              client.commands().stream())
          .toList();

  /**
   * Carries out a command, and lets time pass until it is over.
   *
   * @return the trace since the command before
   * @throws IllegalArgumentException if there is no such command, or it makes no sense now
   */
  List<String> run(String line) {
    boolean isAwaited = !line.endsWith(BACKGROUND);
    BooleanSupplier isOver =
        start(isAwaited ? line : line.substring(0, line.length() - BACKGROUND.length()));
    if (isAwaited && !ring().simulation().runUntil(isOver, LIMIT)) {
      throw new IllegalArgumentException("not over after " + LIMIT.toMinutes() + " minutes");
    }
    return trace.take();
  }

  private BooleanSupplier start(String line) {
    for (Command command : commands) {
      Optional<Map<String, String>> words = command.match(line);
      if (words.isPresent()) {
        return command.start().apply(words.get());
      }
    }
    String verb = line.split(" ", -1)[0];
    List<String> forms =
        commands.stream().filter(each -> each.verb().equals(verb)).map(Command::form).toList();
    throw new IllegalArgumentException(
        forms.isEmpty()
            ? "unknown command '%s'; there are %s".formatted(verb, verbs())
            : "'%s' is not of the form '%s'".formatted(line, String.join("' or '", forms)));
  }

  private String verbs() {
    return commands.stream().map(Command::verb).distinct().collect(Collectors.joining(", "));
  }

  private ScenarioRing ring() {
    return ring.orElseThrow(
        () -> new IllegalArgumentException("the first command of a scenario is 'ring'"));
  }

  private static List<String> list(Map<String, String> words, String name) {
    return List.of(words.get(name).split(" ", -1));
  }

  private static BooleanSupplier now(Runnable task) {
    task.run();
    return OVER;
  }

  private BooleanSupplier show(List<String> lines) {
    lines.forEach(trace::note);
    return OVER;
  }

  private BooleanSupplier form(Map<String, String> words) {
    ScenarioRing made = new ScenarioRing(Long.parseLong(words.get("SEED")), trace);
    ring = Optional.of(made);
    IntStream.range(0, Integer.parseInt(words.get("COUNT")))
        .mapToObj(NodeNames::name)
        .forEach(made::add);
    return quiet();
  }

  private BooleanSupplier enter(Map<String, String> words, Consumer<String> start) {
    List<String> names = list(words, "NODES");
    names.forEach(start);
    return () -> names.stream().allMatch(name -> ring().node(name).isActive());
  }

  private BooleanSupplier each(Map<String, String> words, Consumer<ScenarioNode> fault) {
    list(words, "NODES").forEach(name -> fault.accept(ring().node(name)));
    return OVER;
  }

  private BooleanSupplier end(Map<String, String> words, Consumer<ScenarioNode> begin) {
    ScenarioNode node = ring().node(words.get("NODE"));
    begin.accept(node);
    return () -> !node.isUp();
  }

  private BooleanSupplier partition(Map<String, String> words) {
    ring()
        .partition(
            Arrays.stream(words.get("SIDES").split(" \\| ", -1))
                .map(side -> List.of(side.split(" ", -1)))
                .toList());
    return OVER;
  }

  private BooleanSupplier advance(Map<String, String> words) {
    Duration time = Duration.parse("PT" + words.get("TIME").toUpperCase(Locale.ROOT));
    AtomicBoolean isOver = new AtomicBoolean();
    ring().simulation().at(time, () -> isOver.set(true));
    return isOver::get;
  }

  private BooleanSupplier quiet() {
    ScenarioRing present = ring();
    long begun = present.simulation().now();
    return () ->
        present.simulation().now() - Math.max(begun, present.changedAt()) > QUIET.toNanos()
            && present.isWhole();
  }

  private BooleanSupplier message() {
    int before = trace.messages();
    return () -> trace.messages() > before;
  }

  private BooleanSupplier awaitLeader(Map<String, String> words) {
    String key = words.get("KEY");
    long before = ring().arc(key).term();
    return () -> ring().arcs().find(key).filter(arc -> arc.term() > before).isPresent();
  }
}
