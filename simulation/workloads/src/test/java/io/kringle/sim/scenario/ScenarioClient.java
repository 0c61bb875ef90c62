package io.kringle.sim.scenario;

import io.kringle.GroupOptions;
import io.kringle.RecoveryConsent;
import io.kringle.WriteCondition;
import io.kringle.common.Bytes;
import io.kringle.common.Result;
import io.kringle.node.NodeStack;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.runtime.TopicsLayer;
import io.kringle.replication.Write;
import io.kringle.replication.WriteOutcome;
import io.kringle.store.runtime.StoreLayer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The commands that ask a node for something. They are over when the node has answered. */
final class ScenarioClient {
  private static final Duration BROADCAST_WITHIN = Duration.ofSeconds(10);
  private static final Bytes FILLING = Bytes.utf8("x".repeat(10_000));
  private static final String GROUP = "workers";

  private final Supplier<ScenarioRing> ring;
  private final ScenarioTrace trace;

  /** Asks nodes of a ring that is there by the first command. */
  ScenarioClient(Supplier<ScenarioRing> ring, ScenarioTrace trace) {
    this.ring = ring;
    this.trace = trace;
  }

  List<Command> commands() {
    return List.of(
        new Command("put KEY VALUE at NODE", this::put),
        new Command("get KEY at NODE", this::get),
        new Command("fill COUNT at NODE", this::fill),
        new Command("recover KEY at NODE", this::recover),
        new Command("subscribe TOPIC at NODE", this::subscribe),
        new Command("work TOPIC at NODE", this::work),
        new Command("publish TOPIC TEXT at NODE", this::publish),
        new Command("broadcast TEXT at NODE", this::broadcast));
  }

  private BooleanSupplier ask(
      Map<String, String> words, String text, BiConsumer<NodeStack, Question> asking) {
    Question request = new Question(text, trace);
    ring.get().node(words.get("NODE")).step(stack -> asking.accept(stack, request));
    return request;
  }

  private BooleanSupplier put(Map<String, String> words) {
    String key = words.get("KEY");
    Bytes value = Bytes.utf8(words.get("VALUE"));
    return ask(
        words,
        "put " + key,
        (stack, request) ->
            StoreLayer.store(stack)
                .put(key, value, WriteCondition.NONE, request.answer(this::describe)));
  }

  private Object describe(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Written written
        ? "version " + written.version()
        : outcome;
  }

  private BooleanSupplier get(Map<String, String> words) {
    String key = words.get("KEY");
    return ask(
        words,
        "get " + key,
        (stack, request) ->
            StoreLayer.store(stack)
                .get(
                    key,
                    request.answer(entry -> entry.value().map(Bytes::toUtf8).orElse("no value"))));
  }

  private BooleanSupplier fill(Map<String, String> words) {
    int count = Integer.parseInt(words.get("COUNT"));
    List<Write> writes =
        IntStream.range(0, count)
            .mapToObj(i -> new Write("filling-" + i, WriteCondition.NONE, Optional.of(FILLING)))
            .toList();
    return ask(
        words,
        "fill " + count,
        (stack, request) ->
            StoreLayer.store(stack)
                .writeAll(
                    writes,
                    request.answer(
                        outcomes -> outcomes.stream().filter(Result::isOk).count() + " written")));
  }

  private BooleanSupplier recover(Map<String, String> words) {
    String key = words.get("KEY");
    long arc = ring.get().arc(key).number();
    return ask(
        words,
        "recover " + key,
        (stack, request) ->
            stack.recover(
                arc,
                RecoveryConsent.LOSE_WRITES,
                request.answer(recovery ->
                    recovery.recovered() ? "done" : "refused, " + recovery.obstacles())));
  }

  private BooleanSupplier subscribe(Map<String, String> words) {
    String topic = words.get("TOPIC");
    return ask(
        words,
        "subscribe " + topic,
        (stack, request) ->
            stack
                .layer(TopicsLayer.class)
                .topics()
                .subscribe(
                    topic,
                    event -> tell(words.get("NODE") + " receives", event),
                    request.answer(subscription -> "confirmed")));
  }

  private BooleanSupplier work(Map<String, String> words) {
    String topic = words.get("TOPIC");
    TopicOperations.Member member =
        (event, handled) -> {
          tell(words.get("NODE") + " handles", event);
          handled.accept(true);
        };
    return ask(
        words,
        "work " + topic,
        (stack, request) ->
            stack
                .layer(TopicsLayer.class)
                .topics()
                .join(
                    topic,
                    GROUP,
                    member,
                    GroupOptions.DEFAULT,
                    request.answer(membership -> "confirmed")));
  }

  private void tell(String what, TopicOperations.Event event) {
    trace.note("%s message %d: %s".formatted(what, event.sequence(), event.payload().toUtf8()));
  }

  private BooleanSupplier publish(Map<String, String> words) {
    String topic = words.get("TOPIC");
    Bytes text = Bytes.utf8(words.get("TEXT"));
    return ask(
        words,
        "publish " + topic,
        (stack, request) ->
            stack
                .layer(TopicsLayer.class)
                .topics()
                .publish(
                    topic, text, request.answer(published -> "message " + published.sequence())));
  }

  private BooleanSupplier broadcast(Map<String, String> words) {
    String text = words.get("TEXT");
    return ask(
        words,
        "broadcast " + text,
        (stack, request) ->
            stack
                .layer(TopicsLayer.class)
                .broadcasts()
                .broadcast(
                    Bytes.utf8(text),
                    BROADCAST_WITHIN,
                    request.answer(
                        reach -> (reach.exact() ? "" : "at least ") + reach.nodes() + " nodes")));
  }
}
