package io.kringle.contract;

import io.kringle.Kringle;
import io.kringle.NodeInfo;
import io.kringle.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs programs over HTTP. Each has its stream on one node, and reports to another. */
final class HttpStage implements Stage {
  private final Kringle first = Kringle.builder().http("127.0.0.1:0").startAndWait();
  private final Kringle second =
      Kringle.builder().http("127.0.0.1:0").seeds(first.endpoint()).startAndWait();
  private final List<HttpProgram> programs = new ArrayList<>();

  /**
   * Waits until the second node has taken over its arc. A group does not count a failure that is
   * reported during a change of its leader, and the tests count attempts exactly.
   */
  HttpStage() {
    Await.await().until(() -> leadsItsArc(first) && leadsItsArc(second));
  }

  private static boolean leadsItsArc(Kringle node) {
    NodeInfo self = Await.join(node.describe());
    return self.arcs().stream()
        .filter(arc -> arc.from().equals(self.from()) && arc.to().equals(self.to()))
        .anyMatch(arc -> arc.leader().equals(Optional.of(self.id())) && arc.members().size() == 2);
  }

  @Override
  public App start(WorkKind kind, Limits limits, Function<String, Action> script) {
    boolean isEven = programs.size() % 2 == 0;
    HttpProgram program =
        new HttpProgram(isEven ? first : second, isEven ? second : first, kind, script);
    programs.add(program);
    program.open(limits);
    return program;
  }

  @Override
  public Kringle caller() {
    return first;
  }

  @Override
  public List<String> findings() {
    return Stream.of(first, second)
        .map(node -> Await.join(node.health()))
        .flatMap(health -> Stream.concat(health.actions().stream(), health.warnings().stream()))
        .toList();
  }

  @Override
  public Duration now() {
    // Real time: only a long test uses this class.
    return Duration.ofNanos(System.nanoTime());
  }

  @Override
  public void await(BooleanSupplier condition) {
    Await.await().until(condition::getAsBoolean);
  }

  @Override
  public void close() {
    programs.forEach(HttpProgram::kill);
    second.close();
    first.close();
  }
}
