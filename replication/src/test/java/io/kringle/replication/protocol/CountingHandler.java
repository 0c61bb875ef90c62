package io.kringle.replication.protocol;

import io.kringle.common.Bytes;
import io.kringle.common.FairShare;
import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.LedgerName;
import io.kringle.replication.ledgers.LedgerMessage;
import io.kringle.replication.messages.DataReply;
import io.kringle.ring.Arc;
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
public final class CountingHandler
    implements ItemCollections.RequestHandler, ItemCollections.Handler {
  public static final CollectionKind KIND = new CollectionKind(7);

  private static final String COUNT = "count";
  private final ItemCollections collections;
  private final Map<Id, Counter> counters = new HashMap<>();

  /** Item collections that were met on a walk. */
  public final Set<Id> found = new LinkedHashSet<>();

  private CountingHandler(ItemCollections collections) {
    this.collections = collections;
  }

  public static CountingHandler register(ItemCollections collections) {
    return register(collections, KIND);
  }

  public static CountingHandler register(ItemCollections collections, CollectionKind kind) {
    CountingHandler handler = new CountingHandler(collections);
    collections.register(kind, handler, handler);
    return handler;
  }

  /** What is known of an item collection in one term. */
  private final class Counter {
    final LeaderTerm term;
    final Id collection;
    long count;
    final Map<Long, List<Consumer<Message>>> inFlight = new HashMap<>();

    Counter(Id collection, LeaderTerm term) {
      this.collection = collection;
      this.term = term;
      this.count = collections.item(collection, COUNT).map(CountingHandler::number).orElse(0L);
    }

    void number(long request, Consumer<Message> answer) {
      Optional<Bytes> known = collections.item(collection, key(request));
      if (known.isPresent()) {
        answer.accept(answer(CountingHandler.number(known.get())));
        return;
      }
      List<Consumer<Message>> waiting = inFlight.get(request);
      if (waiting != null) {
        waiting.add(answer);
        return;
      }
      long mine = count + 1;
      ItemCollections.Change change =
          new ItemCollections.Change(
              List.of(item(COUNT, mine), item(key(request), mine)),
              List.of(),
              true,
              FairShare.ANONYMOUS);
      if (collections
          .change(collection, change, isDecided -> decided(request, mine, isDecided))
          .isEmpty()) {
        count = mine;
        inFlight.put(request, new ArrayList<>(List.of(answer)));
      }
    }

    private void decided(long request, long number, boolean isDecided) {
      List<Consumer<Message>> waiting = inFlight.remove(request);
      if (isDecided) {
        waiting.forEach(answer -> answer.accept(answer(number)));
      }
    }
  }

  /** What is asked of an item collection. */
  public static Message request(long number) {
    return new LedgerMessage.ReadLedger(LedgerName.of("count"), number);
  }

  private static long number(Message request) {
    return ((LedgerMessage.ReadLedger) request).after();
  }

  private static Message answer(long number) {
    return new DataReply.Added(number, 0, 0);
  }

  /** What it was told. */
  public static long answered(Message answer) {
    return ((DataReply.Added) answer).sequence();
  }

  private static String key(long request) {
    return "of " + request;
  }

  private static long number(Bytes value) {
    return Long.parseLong(new String(value.array(), StandardCharsets.UTF_8));
  }

  private static ItemCollections.Item item(String key, long number) {
    return new ItemCollections.Item(key, Bytes.utf8(String.valueOf(number)));
  }

  @Override
  public List<Class<? extends Message>> requestTypes() {
    return List.of(LedgerMessage.ReadLedger.class);
  }

  @Override
  public String describe(Id collection) {
    return "the counter";
  }

  @Override
  public void onRequest(
      Id collection, Message request, ItemCollections.Sender sender, Consumer<Message> answer) {
    LeaderTerm now = collections.term(collection).orElseThrow();
    Counter counter = counters.get(collection);
    if (counter == null || !counter.term.equals(now)) {
      counter = new Counter(collection, now);
      counters.put(collection, counter);
    }
    counter.number(number(request), answer);
  }

  @Override
  public void onLeadershipChanged() {}

  @Override
  public void onItemsFound(Id collection) {
    found.add(collection);
  }

  @Override
  public boolean hasDeadline(Arc range) {
    return false;
  }
}
