package io.kringle.replication.watches;

import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.watches.HintMessage.Collect;
import io.kringle.replication.watches.HintMessage.Report;
import io.kringle.replication.watches.HintMessage.Survey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tells new watches which Raft groups may hold keys with their prefixes, so they skip the rest. It
 * runs at the root of the {@link HintTree}. One round through the cells serves all that are
 * waiting.
 *
 * <p>Invariant: a request is answered from a round that began after its arrival.
 */
final class Surveyor {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Each prefix of a round costs each leader one look into its key index. */
  private static final int MAX_PREFIXES = 256;

  /** Further requests are rejected, and their watches ask every arc. */
  private static final int MAX_WAITING = 8_192;

  private final ReplicationContext node;
  private final HintCollector collector;

  /** By prefix, oldest first. */
  private final Map<String, List<Consumer<ClientMessage.Reply>>> waiting = new LinkedHashMap<>();

  private int count;
  private boolean isRunning;

  Surveyor(ReplicationContext node, HintCollector collector) {
    this.node = node;
    this.collector = collector;
  }

  void serve(Survey request, Consumer<ClientMessage.Reply> done) {
    // A client must not make every node ask the whole ring.
    if (count == MAX_WAITING || !node.ring.leafSet().isInSight(Cell.ROOT.centre())) {
      done.accept(new ClientMessage.Busy());
      return;
    }
    count++;
    waiting.computeIfAbsent(request.prefix(), prefix -> new ArrayList<>()).add(done);
    if (!isRunning) {
      nextRound();
    }
  }

  private void nextRound() {
    isRunning = !waiting.isEmpty();
    if (isRunning) {
      Map<String, List<Consumer<ClientMessage.Reply>>> round = new LinkedHashMap<>();
      List<String> prefixes = waiting.keySet().stream().limit(MAX_PREFIXES).toList();
      prefixes.forEach(prefix -> round.put(prefix, waiting.remove(prefix)));
      collector.collect(
          new Collect(Cell.ROOT, prefixes, List.of(), true, HintCollector.TIMEOUT.toMillis()),
          report -> answer(round, report));
    }
  }

  private void answer(Map<String, List<Consumer<ClientMessage.Reply>>> round, Report report) {
    Map<String, List<Hint>> found =
        report.hints().stream().collect(Collectors.groupingBy(Hint::text));
    round.forEach((prefix, requests) -> {
      Report own =
          new Report(0, found.getOrDefault(prefix, List.of()), report.gaps(), report.silent());
      count -= requests.size();
      requests.forEach(done -> done.accept(own));
    });
    node.world.after(PAUSE, this::nextRound);
  }
}
