package io.kringle.replication.messages;

import io.kringle.Retention;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.routing.SentOnce;
import java.util.ArrayList;
import java.util.List;

/** Operations on ledgers, and what becomes of them. */
public sealed interface LedgerMessage extends ClientMessage {
  /**
   * Appends items to a ledger, in this order and without any other between them. The answer is
   * {@link RecordMessage.WriteAllReply}, or one that says why not all of them were appended: then
   * the origin asks for all of them again.
   *
   * @param ops one for each payload
   * @param at the number that the first item is to have, or {@link #ANYWHERE}
   * @param born as of {@link RecordMessage.WriteRequest}, for all of them
   */
  record Add(Id ledger, List<OpId> ops, List<Bytes> payloads, long at, long born)
      implements LedgerMessage, Mutation, SentOnce {
    public static final long ANYWHERE = 0;

    public Add {
      FieldRanges.notNegative("a number of an item", at);
      FieldRanges.notNegative("an index", born);
      ops = List.copyOf(ops);
      payloads = List.copyOf(payloads);
      FieldRanges.items(ops, payloads);
    }

    @Override
    public Add bornAt(long applied) {
      return new Add(ledger, ops, payloads, at, Math.max(born, applied));
    }
  }

  /**
   * The item was appended.
   *
   * @param audience how many will hear of it
   * @param applied where the log is now
   */
  record Added(long sequence, int audience, long applied) implements LedgerMessage, MutationReply {
    public Added {
      FieldRanges.item("a number of an item", sequence);
      FieldRanges.notNegative("an audience", audience);
      FieldRanges.notNegative("an index", applied);
    }

    public Added to(int listeners) {
      return new Added(sequence, listeners, applied);
    }
  }

  /** Reads items of a ledger. */
  record ReadLedger(Id ledger, long after) implements LedgerMessage, SentOnce {
    public ReadLedger {
      FieldRanges.notNegative("a number of an item", after);
    }
  }

  /** Sets how much of a ledger is kept; to do so twice changes nothing. */
  record Retain(OpId op, Id ledger, Retention retention) implements LedgerMessage, Mutation {
    @Override
    public Retain bornAt(long applied) {
      return this;
    }
  }

  /** So much is kept from now on. */
  record Retained(Retention retention) implements LedgerMessage, Reply {}

  /** Items of a ledger. */
  record LedgerPage(long first, long last, List<Bytes> payloads) implements LedgerMessage, Reply {
    public LedgerPage {
      FieldRanges.atLeast(1, "the number of the oldest item", first);
      FieldRanges.item("the number of the oldest item", first);
      FieldRanges.item("a number of an item", last);
      payloads = List.copyOf(payloads);
    }

    public static LedgerPage of(Ledgers.Page page) {
      return new LedgerPage(
          page.first(), page.last(), page.items().stream().map(Ledgers.Item::payload).toList());
    }

    /** The page for the node that asked about what comes after this number. */
    public Ledgers.Page page(long after) {
      List<Ledgers.Item> items = new ArrayList<>();
      long next = Math.max(first, after + 1);
      for (Bytes payload : payloads) {
        if (next <= last) {
          items.add(new Ledgers.Item(next++, payload));
        }
      }
      return new Ledgers.Page(first, last, items);
    }
  }

  /** The item was to have another number than the one that comes next; nothing was done. */
  record NotNext() implements LedgerMessage, MutationReply {}
}
