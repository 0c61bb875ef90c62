package io.kringle.workloads.transactions;

import io.kringle.replication.Edit;
import io.kringle.replication.Transactions;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.replication.messages.DataReply;
import io.kringle.replication.messages.DataReply.WriteAllReply;
import io.kringle.replication.messages.stored.OpId;
import io.kringle.replication.messages.stored.StoredState;
import io.kringle.replication.records.RecordMessage;
import io.kringle.replication.records.RecordMessage.WriteAll;
import io.kringle.replication.records.RecordMessage.WriteRequest;
import io.kringle.replication.transactions.TransactionMessage.AtomicReply;
import io.kringle.replication.transactions.TransactionMessage.Validate;
import io.kringle.replication.transactions.TransactionMessage.Validated;
import io.kringle.replication.transactions.TransactionMessage.WriteAtomically;
import io.kringle.ring.Peer;
import io.kringle.sim.WorldFilter;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Shortcuts of the commit protocol that look harmless, and are wrong. Most need a slow request to
 * do harm, so their filters also delay requests, which a correct protocol tolerates.
 */
enum PlantedShortcut {
  /** A plain read returns the old value while the transaction of an intent is undecided. */
  READ_PASSES_PENDING_INTENT("-realtime->", ReadPassesIntent::new),

  /** A validation compares only the version. */
  VALIDATION_IGNORES_INTENTS("dependency cycle", ValidationIgnoresIntents::new),

  /** The other keys are prepared without waiting for the primary. */
  PRIMARY_PREPARED_WITH_THE_OTHERS("half applied", PrimaryPreparedLate::new),

  /** The primary's intent is applied before the others. */
  PRIMARY_RESOLVED_FIRST("half applied", PrimaryResolvedFirst::new),

  /** A transaction that only reads does not validate. */
  READ_ONLY_READS_ONCE("the bank is inconsistent", ReadsOnce::new);

  /** A part of the violation that the shortcut must cause. */
  final String symptom;

  @SuppressWarnings("ImmutableEnumChecker") // Justification: a constructor has no state.
  private final Supplier<WorldFilter> filter;

  PlantedShortcut(String symptom, Supplier<WorldFilter> filter) {
    this.symptom = symptom;
    this.filter = filter;
  }

  WorldFilter filter() {
    return filter.get();
  }

  /** The bank is spared, because it would report a violation before the lists are checked. */
  private static boolean isSlow(long transaction, Tampering.Request request) {
    return transaction % 4 == 0 && request.key().startsWith("list/");
  }

  private static final class ReadPassesIntent extends Tampering {
    private final Set<Long> undecided = new HashSet<>();

    @Override
    void onRequest(Request request) {
      if (request.edit() instanceof Edit.Prepare prepare) {
        undecided.add(prepare.transaction());
      } else if (request.edit() instanceof Edit.Settle settle) {
        undecided.remove(settle.transaction());
      }
      if (request.message instanceof Validate) {
        request.send(reply -> reply, Duration.ofMillis(700));
      } else if (request.message instanceof RecordMessage.Read read) {
        request
            .stored(read.key())
            .flatMap(StoredState::intent)
            .filter(intent -> undecided.contains(intent.transaction()))
            .ifPresentOrElse(
                intent ->
                    request.answer(
                        DataReply.ReadReply.of(
                            request.stored(read.key()).orElseThrow().versioned(0))),
                request::send);
      } else {
        request.send();
      }
    }
  }

  /** Half of the keys are applied late, so that readers see a part of a transaction. */
  private static final class ValidationIgnoresIntents extends Tampering {
    @Override
    void onRequest(Request request) {
      if (request.message instanceof Validate validate && validate.key().startsWith("list/")) {
        request.send(
            reply ->
                reply instanceof Validated
                        && request
                            .stored(validate.key())
                            .filter(state -> state.intent().isPresent())
                            .filter(state -> state.version() == validate.version())
                            .isPresent()
                    ? new Validated(true)
                    : reply,
            Duration.ZERO);
      } else if (request.edit() instanceof Edit.Settle settle
          && settle.step() == Edit.Settle.Step.APPLY
          && request.key().hashCode() % 2 == 0) {
        request.after(Duration.ofMillis(700), request::send);
      } else {
        request.send();
      }
    }
  }

  /**
   * The primary's prepare arrives after the other keys have been recovered. The coordinator goes on
   * with the other prepares, and cannot validate or commit until then.
   */
  private static final class PrimaryPreparedLate extends Tampering {
    private static final Duration DELAY = Transactions.INTENT_TIMEOUT.plusMillis(700);

    private final Set<Peer> waiting = new HashSet<>();

    @Override
    void onRequest(Request request) {
      boolean isLaterStep =
          request.message instanceof Validate || request.edit() instanceof Edit.Settle;
      if (request.edit() instanceof Edit.Prepare prepare
          && !prepare.others().isEmpty()
          && isSlow(prepare.transaction(), request)
          && waiting.add(request.client)) {
        WriteOutcome.Written written = new WriteOutcome.Written(1, false);
        request.answer(
            request.message instanceof WriteAtomically
                ? new AtomicReply(
                    AtomicReply.Verdict.WRITTEN,
                    Collections.nCopies(request.writes().size(), written),
                    0)
                : new DataReply.WriteReply(written, 0));
        request.after(
            DELAY,
            () -> {
              waiting.remove(request.client);
              request.send();
            });
      } else if (isLaterStep && waiting.contains(request.client)) {
        request.refuse();
      } else {
        request.send();
      }
    }
  }

  /** The coordinator applies the primary, and the leaders must recover the other keys. */
  private static final class PrimaryResolvedFirst extends Tampering {
    private final Set<Long> committed = new HashSet<>();

    @Override
    void onRequest(Request request) {
      if (!(request.edit() instanceof Edit.Settle settle)
          || !isSlow(settle.transaction(), request)) {
        request.send();
      } else if (settle.step() == Edit.Settle.Step.COMMIT) {
        committed.add(settle.transaction());
        WriteRequest commit = (WriteRequest) request.message;
        Edit apply = new Edit.Settle(settle.transaction(), Edit.Settle.Step.APPLY);
        OpId op = new OpId(settle.transaction(), 0);
        // A leader applies a primary only after its commit.
        request.sendInstead(
            new WriteAll(
                List.of(
                    commit, new WriteRequest(op, Write.of(commit.key(), apply), commit.born(), 0))),
            reply -> reply instanceof WriteAllReply both ? both.each().get(0) : reply);
      } else if (committed.contains(settle.transaction())) {
        request.refuse();
      } else {
        request.send();
      }
    }
  }

  /** A validation belongs to a transaction without writes if its client has prepared nothing. */
  private static final class ReadsOnce extends Tampering {
    private final Map<Long, Peer> undecided = new HashMap<>();

    @Override
    void onRequest(Request request) {
      if (request.edit() instanceof Edit.Prepare prepare) {
        undecided.put(prepare.transaction(), request.client);
      } else if (request.edit() instanceof Edit.Settle settle) {
        undecided.remove(settle.transaction());
      }
      if (request.message instanceof Validate && !undecided.containsValue(request.client)) {
        request.answer(new Validated(true));
      } else {
        request.send();
      }
    }
  }
}
