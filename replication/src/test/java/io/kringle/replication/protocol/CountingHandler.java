package io.kringle.replication.protocol;

import io.kringle.replication.ItemCollections;
import io.kringle.replication.messages.LedgerMessage;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Numbers questions, each once: the first is told 1, and the same question the same number. It
 * decides by changes that are under way, as a handler may.
 */
final class CountingHandler implements ItemCollections.Handler {
  static final ItemCollections.Kind KIND = new ItemCollections.Kind(7);

  private static final String COUNT = "count";
  private final ItemCollections shelves;
  private final Map<Id, Counter> counters = new HashMap<>();

  /** Shelves that were met on a walk. */
  final Set<Id> found = new LinkedHashSet<>();

  CountingHandler(ItemCollections shelves) {
    this.shelves = shelves;
  }

  /** What is known of a shelf in one term. */
  private final class Counter {
    final ItemCollections.Term term;
    final Id shelf;
    long count;
    final Map<Long, List<Consumer<Message>>> underWay = new HashMap<>();

    Counter(Id shelf, ItemCollections.Term term) {
      this.shelf = shelf;
      this.term = term;
      this.count = shelves.item(shelf, COUNT).map(CountingHandler::number).orElse(0L);
    }

    void number(long question, Consumer<Message> answer) {
      Optional<Bytes> known = shelves.item(shelf, key(question));
      if (known.isPresent()) {
        answer.accept(answer(CountingHandler.number(known.get())));
        return;
      }
      List<Consumer<Message>> waiting = underWay.get(question);
      if (waiting != null) {
        waiting.add(answer);
        return;
      }
      long mine = count + 1;
      ItemCollections.Change change =
          new ItemCollections.Change(
              List.of(item(COUNT, mine), item(key(question), mine)), List.of(), true);
      if (shelves
          .change(shelf, change, isDecided -> decided(question, mine, isDecided))
          .isEmpty()) {
        count = mine;
        underWay.put(question, new ArrayList<>(List.of(answer)));
      }
    }

    private void decided(long question, long number, boolean isDecided) {
      List<Consumer<Message>> waiting = underWay.remove(question);
      if (isDecided) {
        waiting.forEach(answer -> answer.accept(answer(number)));
      }
    }
  }

  /** What is asked of a shelf. */
  static Message question(long number) {
    return new LedgerMessage.ReadLedger(Id.ZERO, number);
  }

  private static long number(Message question) {
    return ((LedgerMessage.ReadLedger) question).after();
  }

  private static Message answer(long number) {
    return new LedgerMessage.Added(number, 0, 0);
  }

  /** What it was told. */
  static long answered(Message answer) {
    return ((LedgerMessage.Added) answer).sequence();
  }

  private static String key(long question) {
    return "of " + question;
  }

  private static long number(Bytes value) {
    return Long.parseLong(new String(value.array(), StandardCharsets.UTF_8));
  }

  private static ItemCollections.Item item(String key, long number) {
    return new ItemCollections.Item(key, Bytes.utf8(String.valueOf(number)));
  }

  @Override
  public void asked(Id shelf, Message question, Consumer<Message> answer) {
    ItemCollections.Term now = shelves.term(shelf).orElseThrow();
    Counter counter = counters.get(shelf);
    if (counter == null || !counter.term.equals(now)) {
      counter = new Counter(shelf, now);
      counters.put(shelf, counter);
    }
    counter.number(number(question), answer);
  }

  @Override
  public void changed() {}

  @Override
  public void found(Id shelf) {
    found.add(shelf);
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return false;
  }
}
