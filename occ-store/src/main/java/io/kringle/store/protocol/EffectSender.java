package io.kringle.store.protocol;

import io.kringle.common.Async;
import io.kringle.common.Callbacks;
import io.kringle.common.Result;
import io.kringle.node.spi.Sinks;
import io.kringle.replication.Edit;
import io.kringle.replication.Effect;
import io.kringle.replication.Effect.Destination;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.Outboxes;
import io.kringle.replication.Posting;
import io.kringle.replication.Records;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Sends the effects of committed transactions from the outboxes of records (ADR 65). It has no
 * timer: the leader of a record calls it when the outbox has a new first posting, and repeats that.
 * Any number of nodes may send the same effects at once.
 *
 * <p>Invariants: a transaction's effects are sent to a destination only while no record that it has
 * written has an earlier posting for it. Its markers are removed after that, and before the
 * effects.
 */
public final class EffectSender {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_CONCURRENCY = 16;
  private static final Async<Boolean> NOTHING = Async.of(false);

  private final Records records;
  private final Sinks sinks;
  private final WaitingEffects failures;

  /** The records that are being worked on, and whether each has been called for again since. */
  private final Map<String, Boolean> running = new HashMap<>();

  public EffectSender(Records records, Sinks sinks, WaitingEffects failures) {
    this.records = records;
    this.sinks = sinks;
    this.failures = failures;
  }

  /** Sends what is first in the outbox of a record for each destination, if its turn has come. */
  public void send(String key, Runnable done) {
    if (running.containsKey(key)) {
      running.put(key, true);
      done.run();
      return;
    }
    running.put(key, false);
    read(key)
        .start(result ->
            Callbacks.<Destination, Result<Boolean>>gather(
                result.fold(EffectSender::destinations, _ -> List.of()),
                (to, ended) ->
                    result.ifOkOrElse(outbox -> advance(key, outbox, to).start(ended), _ -> {}),
                _ -> {
                  if (Boolean.TRUE.equals(running.remove(key))) {
                    send(key, done);
                  } else {
                    done.run();
                  }
                }));
  }

  private static List<Destination> destinations(Outboxes.Content outbox) {
    return outbox.postings().stream().map(Posting::to).distinct().toList();
  }

  private static List<Posting> line(Outboxes.Content outbox, Destination to) {
    return outbox.postings().stream().filter(each -> each.to().equals(to)).toList();
  }

  private Async<Outboxes.Content> read(String key) {
    return done -> records.outboxes().read(key, TIMEOUT, done);
  }

  private Async<Boolean> advance(String key, Outboxes.Content outbox, Destination to) {
    Posting first = line(outbox, to).getFirst();
    if (!first.isMarker()) {
      return sendFirst(key, outbox, to);
    }
    String holder = first.related().getFirst();
    return read(holder)
        .then(held -> {
          List<Posting> line = line(held, to);
          if (line.stream()
              .noneMatch(each -> each.transaction() == first.transaction() && !each.isMarker())) {
            // Unless its effects are about to be applied, they were sent, or lost in a recovery.
            return held.staged() == first.transaction() ? NOTHING : remove(key, first);
          }
          return line.getFirst().transaction() == first.transaction()
                  && !running.containsKey(holder)
              ? sendFirst(holder, held, to)
              : NOTHING;
        });
  }

  private Async<Boolean> sendFirst(String holder, Outboxes.Content outbox, Destination to) {
    List<Posting> line = line(outbox, to);
    Posting first = line.getFirst();
    return Async.all(first.related(), MAX_CONCURRENCY, this::read)
        .then(others ->
            others.stream().allMatch(other -> hasTurn(line(other, to), first))
                ? push(holder, outbox.epoch(), line)
                : NOTHING);
  }

  /** A marker that is gone was removed after its effects had been sent. */
  private static boolean hasTurn(List<Posting> line, Posting posting) {
    return line.stream().skip(1).noneMatch(each -> each.transaction() == posting.transaction());
  }

  /** Sends the first posting, and the following ones that depend on no other record. */
  private Async<Boolean> push(String holder, long epoch, List<Posting> line) {
    List<Effect> window = new ArrayList<>();
    long newest = 0;
    int due = 0;
    int count = 0;
    for (int i = 0;
        i < line.size()
            && window.size() + line.get(i).effects().size() <= OutboxPosition.MAX_MESSAGES;
        i++) {
      Posting each = line.get(i);
      window.addAll(each.effects());
      newest = each.isMarker() ? newest : each.version();
      if (due == i && (i == 0 || each.related().isEmpty())) {
        due++;
        count = window.size();
      }
    }
    // Removals create no version, so this sum stands for one: it grows whenever the window changes.
    long version = epoch + line.getFirst().version() + newest;
    int wanted = count;
    return done ->
        sinks.push(
            Id.ofKey(Outboxes.SPARE + holder),
            version,
            window,
            wanted,
            pushed -> pushed(holder, line, pushed, done));
  }

  private void pushed(
      String holder, List<Posting> line, Sinks.Pushed pushed, Consumer<Result<Boolean>> done) {
    Posting first = line.getFirst();
    failures.note(first.to(), holder, pushed.failure());
    Optional<Posting> last = Optional.empty();
    int left = pushed.count();
    for (int i = 0; left > 0 && line.get(i).effects().size() <= left; i++) {
      left -= line.get(i).effects().size();
      last = Optional.of(line.get(i));
    }
    last.map(upTo ->
            Async.all(first.related(), MAX_CONCURRENCY, key -> remove(key, first))
                .then(_ -> remove(holder, upTo)))
        .orElse(NOTHING)
        .start(done);
  }

  private Async<Boolean> remove(String key, Posting upTo) {
    Async<WriteOutcome> write =
        done ->
            records.write(
                Write.of(key, new Edit.Sent(upTo.transaction(), upTo.to())), TIMEOUT, done);
    return write.map(_ -> true);
  }
}
