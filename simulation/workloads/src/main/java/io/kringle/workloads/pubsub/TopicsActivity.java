package io.kringle.workloads.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.GroupOptions;
import io.kringle.KringleException;
import io.kringle.MissedMessages;
import io.kringle.SubscribeOptions;
import io.kringle.SubscribeOptions.Start;
import io.kringle.TopicHandler;
import io.kringle.TopicMessage;
import io.kringle.sim.fleet.Acknowledged;
import io.kringle.sim.fleet.Application;
import io.kringle.sim.fleet.Driver;
import io.kringle.sim.fleet.RingContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Uses a topic in a lifecycle simulation. Every acknowledged message must reach a durable
 * subscriber that moves from node to node, a consumer group with a member on every node, and a
 * reader of the whole topic at the end.
 */
public final class TopicsActivity implements Driver {
  private static final String TOPIC = "events";
  private static final SubscribeOptions FROM_OLDEST =
      SubscribeOptions.DEFAULT.from(new Start.Oldest());

  private static final Duration INTERVAL = Duration.ofMillis(300);

  public static final Provider PROVIDER =
      new Provider(TopicsChecker.PUBLISHED, TopicsActivity::new);

  private final RingContext context;
  private final TopicsChecker checker;
  private final Reader durable;
  private final Reader auditor;
  private final Acknowledged ofGroup;
  private final List<Acknowledged> expected;
  private final Set<Application> groupMembers = new HashSet<>();

  private TopicsActivity(RingContext context) {
    this.context = context;
    checker = new TopicsChecker(context);
    durable = new Reader("the durable subscriber", FROM_OLDEST.durable("archive"));
    auditor = new Reader("a reader of the whole topic", FROM_OLDEST);
    ofGroup = new Acknowledged(context, "messages have not reached the consumer group");
    expected = List.of(auditor.messages, durable.messages, ofGroup);
  }

  @Override
  public void act(Application node) {
    consume(node);
    TopicsChecker.Publication message = checker.publish(TOPIC);
    checker.tried(message);
    context.onSuccess(
        node.kringle().topics().publishOnce(TOPIC, message.text(), message.text().getBytes(UTF_8)),
        result -> {
          checker.acknowledged(message, result.sequence());
          expected.forEach(messages -> messages.add(message.text()));
        });
  }

  private void consume(Application node) {
    durable.ensureSubscribed(node);
    if (groupMembers.add(node)) {
      TopicHandler member =
          message -> {
            checker.seen(TOPIC, message.sequence(), message.text());
            ofGroup.confirm(message.text());
          };
      context.onOutcome(
          node.kringle()
              .topics()
              .join(TOPIC, "workers", member, GroupOptions.DEFAULT.from(new Start.Oldest())),
          joined -> {},
          failure -> groupMembers.remove(node));
    }
  }

  @Override
  public void ringDestroyed(long backupNanos) {
    expected.forEach(messages -> messages.keepUntil(backupNanos));
    checker.forgetNumbers();
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public void audit() {
    context.complete(this::unaudited);
  }

  private Optional<String> unaudited(Application node) {
    consume(node);
    auditor.ensureSubscribed(node);
    return expected.stream().flatMap(messages -> messages.pending().stream()).findFirst();
  }

  @Override
  public void check() {
    checker.checkOutcomes();
  }

  /** A subscriber that subscribes again, on any node, when its subscription has ended. */
  private final class Reader {
    private final String name;
    private final SubscribeOptions options;
    private final Acknowledged messages;
    private Optional<Subscription> current = Optional.empty();

    Reader(String name, SubscribeOptions options) {
      this.name = name;
      this.options = options;
      messages = new Acknowledged(context, "messages have not reached " + name);
    }

    void ensureSubscribed(Application node) {
      if (current.filter(it -> !it.hasEnded && it.node.isRunning()).isEmpty()) {
        Subscription next = new Subscription(name, messages, node);
        current = Optional.of(next);
        context.onOutcome(
            node.kringle().topics().subscribe(TOPIC, next, options), begun -> {}, next::ended);
      }
    }
  }

  /** Expects consecutive messages, because the topic retains all. */
  private final class Subscription implements TopicHandler {
    private final String name;
    private final Acknowledged messages;
    private final Application node;
    private long last;
    private boolean hasEnded;

    Subscription(String name, Acknowledged messages, Application node) {
      this.name = name + " on " + node;
      this.messages = messages;
      this.node = node;
    }

    @Override
    public void received(TopicMessage message) {
      checker.seen(TOPIC, message.sequence(), message.text());
      if (message.sequence() <= last) {
        checker.reordered(message.sequence(), name);
      } else if (last > 0) {
        checker.lost(message.sequence() - last - 1, name);
      }
      last = message.sequence();
      messages.confirm(message.text());
    }

    @Override
    public void missed(MissedMessages gap) {
      checker.lost(gap.count(), name);
    }

    @Override
    public void ended(KringleException reason) {
      hasEnded = true;
    }
  }
}
