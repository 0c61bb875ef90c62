package io.kringle.workloads.transactions;

import io.kringle.KringleQueue;
import io.kringle.KringleTopic;
import io.kringle.QueueStatus;
import io.kringle.Retention;
import io.kringle.StoreEntry;
import io.kringle.SubscribeOptions;
import io.kringle.TaskOptions;
import io.kringle.TopicStatus;
import io.kringle.TopicSubscription;
import io.kringle.Transaction;
import io.kringle.sim.Figure;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.RingContext;
import io.kringle.workloads.transactions.ListTransaction.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs transactions that advance some orders by one step each, and that publish and enqueue these
 * steps. So the topic must have each order's steps once and in order, up to the stored one, and the
 * queue as many tasks. A backup is one moment, so that also holds after a restore.
 */
final class EffectChecker {
  static final Figure SENT =
      Figure.total("effects", "messages that committed transactions published");

  private static final String TOPIC = "order-events";
  private static final String QUEUE = "order-mails";
  private static final int ORDERS = 8;
  private static final int MAX_OPEN = 8;
  private static final int MAX_WRITTEN = 3;
  private static final List<String> KEYS =
      IntStream.range(0, ORDERS).mapToObj(i -> "steps/" + i).toList();

  private final RingContext context;
  private final Acknowledged committed;
  private final Set<String> aborted = new HashSet<>();
  private final List<ClientCall> open = new ArrayList<>();
  private int calls;

  EffectChecker(RingContext context) {
    this.context = context;
    this.committed = new Acknowledged(context, "transactions lack their messages");
  }

  private static KringleTopic<String> topic(Application node) {
    return node.kringle().topics().topic(TOPIC, String.class);
  }

  private static KringleQueue<String> queue(Application node) {
    return node.kringle().tasks().queue(QUEUE, String.class);
  }

  void prepare() {
    context.insist(
        "the retention of " + TOPIC,
        node -> node.kringle().topics().setRetention(TOPIC, Retention.ofAge(Retention.MAX_AGE)));
    context.insist("the creation of " + QUEUE, node -> queue(node).create(2));
  }

  void act(Application node) {
    open.removeIf(call -> !call.isOpen());
    if (open.size() >= MAX_OPEN) {
      return;
    }
    ClientCall call = new ClientCall(context, node);
    open.add(call);
    String name = "call-" + calls++;
    List<String> keys =
        IntStream.range(0, context.random().between(0, MAX_WRITTEN))
            .mapToObj(_ -> context.random().pick(KEYS))
            .distinct()
            .toList();
    call.follow(
        call.transact(keys, (transaction, read) -> advance(node, transaction, name, read)),
        _ -> committed.add(name),
        failure -> {
          if (ClientCall.outcomeOf(failure) == Outcome.FAILED) {
            aborted.add(name);
          }
        });
  }

  /** A message is the name of its call, and then each order with its step. */
  private static boolean advance(
      Application node, Transaction transaction, String name, List<StoreEntry> read) {
    StringBuilder message = new StringBuilder(name);
    for (StoreEntry order : read) {
      transaction.put(order.key(), String.valueOf(stepOf(order) + 1));
      message.append(' ').append(order.key()).append('=').append(stepOf(order) + 1);
    }
    transaction.publish(topic(node), message.toString());
    transaction.enqueue(
        queue(node),
        name,
        read.isEmpty() ? TaskOptions.DEFAULT : TaskOptions.DEFAULT.lane(read.getLast().key()));
    return true;
  }

  private static int stepOf(StoreEntry order) {
    return order.text().map(Integer::parseInt).orElse(0);
  }

  void restoredFrom(long backupNanos) {
    committed.keepUntil(backupNanos);
  }

  void audit() {
    context.await(() ->
        Optional.of("a transaction is still running")
            .filter(_ -> open.stream().anyMatch(ClientCall::isOpen)));
    int[] count = {0};
    context.complete(node -> {
      Optional<List<String>> messages = messages(node);
      count[0] = messages.map(List::size).orElse(0);
      return messages.isEmpty()
          ? Optional.of("the read of " + TOPIC + " fails")
          : compare(node, messages.get());
    });
    context.count(SENT, count[0]);
  }

  private Optional<List<String>> messages(Application node) {
    Optional<Optional<TopicStatus>> status =
        context.ask(node, node.kringle().topics().describe(TOPIC));
    List<String> all = new ArrayList<>();
    SubscribeOptions oldest = SubscribeOptions.DEFAULT.from(new SubscribeOptions.Start.Oldest());
    Optional<TopicSubscription> reader =
        context.ask(node, topic(node).subscribe((text, _) -> all.add(text), oldest));
    if (status.isEmpty() || reader.isEmpty()) {
      return Optional.empty();
    }
    long last = status.get().map(TopicStatus::lastSequence).orElse(0L);
    boolean isWhole = context.runUntil(() -> all.size() >= last, Duration.ofSeconds(10));
    context.ask(node, reader.get().cancel().thenApply(_ -> true));
    return Optional.of(List.copyOf(all)).filter(_ -> isWhole);
  }

  /** Fails the run for what cannot mend itself, and returns what is still missing. */
  private Optional<String> compare(Application node, List<String> messages) {
    Map<String, Integer> steps = new HashMap<>();
    Set<String> names = new HashSet<>();
    for (String message : messages) {
      List<String> words = List.of(message.split(" ", -1));
      if (aborted.contains(words.getFirst()) || !names.add(words.getFirst())) {
        context.fail(
            "the message '%s' was published twice, or without a commit".formatted(message));
      }
      committed.confirm(words.getFirst());
      for (String word : words.subList(1, words.size())) {
        String key = word.substring(0, word.indexOf('='));
        int expected = steps.merge(key, 1, Integer::sum);
        if (!word.equals(key + '=' + expected)) {
          context.fail(
              "the message '%s' is out of commit order: step %d of %s is due"
                  .formatted(message, expected, key));
        }
      }
    }
    return committed
        .pending()
        .or(() -> compareOrders(node, steps))
        .or(() -> compareTasks(node, messages.size()));
  }

  private Optional<String> compareOrders(Application node, Map<String, Integer> steps) {
    return context
        .ask(node, node.kringle().store().transactAndGet(transaction -> transaction.getAll(KEYS)))
        .map(orders ->
            orders.stream()
                .filter(order -> stepOf(order) != steps.getOrDefault(order.key(), 0))
                .findFirst()
                .map(order ->
                    "%s is at step %d, but its messages at %s"
                        .formatted(order.key(), stepOf(order), steps.get(order.key()))))
        .orElse(Optional.of("the read of the orders fails"));
  }

  private Optional<String> compareTasks(Application node, int messages) {
    Optional<Long> tasks = context.ask(node, queue(node).status()).map(QueueStatus::waiting);
    return Optional.of("%s has %s tasks for %d messages".formatted(QUEUE, tasks, messages))
        .filter(_ -> !tasks.equals(Optional.of((long) messages)));
  }
}
