package io.kringle.pubsub.protocol;

import io.kringle.AnycastOptions;
import io.kringle.Finding;
import io.kringle.GroupOptions;
import io.kringle.ManycastReplies;
import io.kringle.Names;
import io.kringle.PublishResult;
import io.kringle.Retention;
import io.kringle.SubscribeOptions;
import io.kringle.common.Bytes;
import io.kringle.common.DeferredCalls;
import io.kringle.common.Failure;
import io.kringle.common.FairShare;
import io.kringle.common.RequestKey;
import io.kringle.common.Result;
import io.kringle.node.spi.Envelope;
import io.kringle.node.spi.HealthReport;
import io.kringle.pubsub.GroupName;
import io.kringle.pubsub.TopicOperations;
import io.kringle.pubsub.TopicsConfig;
import io.kringle.pubsub.TopicsStats;
import io.kringle.pubsub.messages.FilterMessage;
import io.kringle.pubsub.messages.GroupMessage;
import io.kringle.pubsub.messages.TreeMessage;
import io.kringle.pubsub.messages.TreeMessage.Adopt;
import io.kringle.pubsub.messages.TreeMessage.FetchRequest;
import io.kringle.pubsub.messages.TreeMessage.FetchResponse;
import io.kringle.pubsub.messages.TreeMessage.Invite;
import io.kringle.pubsub.messages.TreeMessage.Invited;
import io.kringle.pubsub.messages.TreeMessage.Leave;
import io.kringle.pubsub.messages.TreeMessage.MessageBatch;
import io.kringle.pubsub.messages.TreeMessage.MessageBundle;
import io.kringle.pubsub.messages.TreeMessage.NotParent;
import io.kringle.pubsub.messages.TreeMessage.ParentHeartbeat;
import io.kringle.pubsub.messages.TreeMessage.Refresh;
import io.kringle.pubsub.messages.TreeMessage.TakenOver;
import io.kringle.pubsub.protocol.admin.TopicAdmin;
import io.kringle.pubsub.protocol.anycast.AnycastOutcome;
import io.kringle.pubsub.protocol.anycast.AnycastRequests;
import io.kringle.pubsub.protocol.cursor.RemoteFilters;
import io.kringle.pubsub.protocol.cursor.TopicPageReader;
import io.kringle.pubsub.protocol.durable.DurableSubscriptions;
import io.kringle.pubsub.protocol.group.SharedGroups;
import io.kringle.pubsub.protocol.support.CachedPayloads;
import io.kringle.pubsub.protocol.support.ChildSender;
import io.kringle.pubsub.protocol.support.ChunkManifest;
import io.kringle.pubsub.protocol.support.MessageChunks;
import io.kringle.pubsub.protocol.support.MessageKeys;
import io.kringle.pubsub.protocol.support.PageFetcher;
import io.kringle.pubsub.protocol.support.StuckConsumers;
import io.kringle.pubsub.protocol.support.TimeSearch;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.pubsub.protocol.support.TopicsCounters;
import io.kringle.pubsub.protocol.tree.TopicNode;
import io.kringle.pubsub.protocol.tree.TopicTable;
import io.kringle.pubsub.protocol.tree.TreeJoins;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import io.kringle.replication.Ledgers.NewItem;
import io.kringle.replication.OutboxPosition;
import io.kringle.replication.service.ServiceHost;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Implements publish/subscribe on one node, with a multicast tree per topic as in Scribe (Castro,
 * Druschel, Kermarrec, Rowstron 2002).
 *
 * <p>Publishing appends to the topic's {@link Ledgers ledger}, whose leader is the root of the
 * tree. An acknowledged message is thus on a majority, and a new root continues the numbering.
 *
 * <p>A node joins by routing a {@code JoinTree} towards the root. The first node on the route
 * adopts it, and joins the tree itself if necessary (Scribe, section 3.2). Only a parent that is
 * connected to the root confirms a join, so a confirmed subscriber misses nothing. Joins are
 * one-way messages that are resent until confirmed, so intercepting one leaves no request open. A
 * parent with {@link TopicsConfig#fanOut} children pushes further joins down (section 3.3.3).
 *
 * <p>A client is always a leaf, and talks only to its parent and to the leaders of ledgers. It
 * joins on its way to the root too, so a topic with few subscribers takes memory on few nodes. If
 * that member is crowded, it joins at the owner of its own id, which spreads the clients over the
 * members.
 *
 * <p>Each node accepts messages in order and once. It detects a gap from the next message or the
 * parent's heartbeat, and fetches the missing messages from its ancestors. The root reads them from
 * the ledger if they are no longer in memory.
 *
 * <p>Not thread-safe; called within steps of the node. Each callback runs once, in a later step.
 */
public final class Topics implements TopicOperations {
  private static final int MAX_ACCEPTORS = 1_024;

  private final TopicsContext context;
  private final DurableSubscriptions durables;
  private final TopicTable topics;
  private final TreeJoins joins;
  private final AnycastRequests anycasts;
  private final SharedGroups groups;
  private final RemoteFilters remoteFilters;
  private final FilterHost hostedFilters;
  private Consumer<GroupName> onDeadLetter = group -> {};
  private final DeferredCalls acknowledgements;

  public Topics(
      World world,
      RingView ring,
      Routing routing,
      Ledgers ledgers,
      ServiceHost services,
      TopicsConfig config) {
    MessageChunks chunks = new MessageChunks(ledgers, world.random(), config.publishTimeout());
    this.context =
        new TopicsContext(
            world,
            ring,
            routing,
            ledgers,
            services,
            config,
            new TopicsCounters(),
            new PageFetcher(world, ledgers, config.publishTimeout()),
            chunks,
            new MessageKeys(chunks),
            new ChildSender(world),
            new CachedPayloads(services.memory()),
            new StuckConsumers(world));
    this.durables = new DurableSubscriptions(context);
    this.topics = new TopicTable(context, durables);
    this.joins = new TreeJoins(context, topics);
    this.anycasts = new AnycastRequests(context, topics);
    this.groups = new SharedGroups(context, this, group -> onDeadLetter.accept(group));
    this.remoteFilters = new RemoteFilters(context, durables);
    this.hostedFilters = new FilterHost(context, topics);
    this.acknowledgements = new DeferredCalls(world);
    ConsumerLeader.start(context, groups, durables);
    joins.serve(routing);
    anycasts.serve(routing);
    context.payloads().onPressure(topics::shrinkCaches);
    context.payloads().onPressure(groups::shrinkCaches);
    ring.listen(topics);
    ledgers.listen(topics);
  }

  /** Creates the part that lists, describes and deletes topics. Call it at most once. */
  public TopicAdmin createAdmin() {
    TopicAdmin admin = new TopicAdmin(context, this);
    onDeadLetter = admin.index()::touch;
    return admin;
  }

  @Override
  public void subscribe(
      String topic,
      Subscriber subscriber,
      SubscribeOptions options,
      Consumer<Result<Subscription>> done) {
    if (isName(topic, done) && isName(options.durable().orElse(topic), done)) {
      TimeSearch.resolve(context, topic, options.from())
          .<Subscription>then(start -> added -> add(topic, subscriber, options.from(start), added))
          .start(done);
    }
  }

  private void add(
      String topic,
      Subscriber subscriber,
      SubscribeOptions options,
      Consumer<Result<Subscription>> done) {
    if (context.self().isClient() && !options.keyPrefix().isEmpty()) {
      remoteFilters.subscribe(topic, subscriber, options, done);
    } else {
      topics.subscribe(topic, FairShare.ANONYMOUS, subscriber, options, done);
    }
  }

  @Override
  public void setRetention(String topic, Retention retention, Consumer<Result<Retention>> done) {
    if (isName(topic, done)) {
      context
          .retain(LedgerName.of(topic), retention)
          .start(result -> context.later(() -> done.accept(result)));
    }
  }

  @Override
  public void publish(
      String topic, Optional<String> once, Bytes payload, Consumer<Result<PublishResult>> done) {
    publish(topic, once, RequestKey.UNCHECKED, payload, done);
  }

  /** Publishes a message, but fails if its key was used with another fingerprint. */
  public void publish(
      String topic,
      Optional<String> once,
      long fingerprint,
      Bytes payload,
      Consumer<Result<PublishResult>> done) {
    if (!isName(topic, done)) {
      return;
    }
    if (once.filter(key -> key.isEmpty() || key.length() > MAX_KEY_LENGTH).isPresent()) {
      String violation = "the key of a message must have 1 to " + MAX_KEY_LENGTH + " characters";
      context.fail(done, Failure.Kind.INVALID, violation);
    } else {
      append(topic, NewItem.of(payload, once, fingerprint), done);
    }
  }

  /** Publishes a message from an outbox, unless the topic has taken it before. */
  public void publish(
      String topic, OutboxPosition position, Bytes payload, Consumer<Result<PublishResult>> done) {
    if (isName(topic, done)) {
      append(topic, NewItem.of(payload, position), done);
    }
  }

  private void append(String topic, NewItem item, Consumer<Result<PublishResult>> done) {
    Bytes payload = item.payload();
    if (fits(payload, MAX_MESSAGE_BYTES, done)) {
      Consumer<Result<Ledgers.Appended>> onAppended =
          appended -> acknowledgements.add(() -> done.accept(appended.map(Topics::published)));
      if (payload.size() > TopicsConfig.MAX_PAYLOAD_BYTES || ChunkManifest.hasMagic(payload)) {
        context.chunks().append(topic, item, onAppended);
      } else {
        context.ledgers().append(LedgerName.of(topic), item, context.ledgerTimeout(), onAppended);
      }
    }
  }

  @Override
  public void read(String topic, long after, Consumer<Result<List<Event>>> done) {
    if (isName(topic, done)) {
      TopicPageReader.read(context, topic, after).start(done);
    }
  }

  private static PublishResult published(Ledgers.Appended appended) {
    return new PublishResult(appended.sequence(), appended.audience());
  }

  @Override
  public void anycast(
      String topic, Bytes payload, AnycastOptions options, Consumer<Result<Bytes>> done) {
    if (isName(topic, done) && fits(payload, TopicsConfig.MAX_PAYLOAD_BYTES, done)) {
      anycasts.send(topic, payload, 1, options, done, AnycastOutcome::anycastResult);
    }
  }

  @Override
  public void manycast(
      String topic,
      Bytes payload,
      int acceptors,
      AnycastOptions options,
      Consumer<Result<ManycastReplies>> done) {
    if (acceptors < 1 || acceptors > MAX_ACCEPTORS) {
      String violation =
          "the number of subscribers that may accept an anycast must be between 1 and %d, was %d";
      context.fail(done, Failure.Kind.INVALID, violation.formatted(MAX_ACCEPTORS, acceptors));
    } else if (isName(topic, done) && fits(payload, TopicsConfig.MAX_PAYLOAD_BYTES, done)) {
      anycasts.send(topic, payload, acceptors, options, done, AnycastOutcome::manycastResult);
    }
  }

  @Override
  public void join(
      String topic,
      String group,
      Member member,
      GroupOptions options,
      Consumer<Result<Membership>> done) {
    if (isName(topic, done) && isName(group, done)) {
      GroupName name = new GroupName(topic, group);
      TimeSearch.resolve(context, topic, options.from())
          .<Membership>then(
              start -> joined -> groups.join(name, member, options.from(start), joined))
          .start(done);
    }
  }

  /** Returns whether a name is valid, and fails the operation if it is not. */
  private <T> boolean isName(String name, Consumer<Result<T>> done) {
    Optional<String> violation =
        Names.validate(name).map(reason -> "the name " + Names.abbreviate(name) + " " + reason);
    violation.ifPresent(message -> context.fail(done, Failure.Kind.INVALID, message));
    return violation.isEmpty();
  }

  private <T> boolean fits(Bytes payload, int max, Consumer<Result<T>> done) {
    int size = Envelope.payloadSize(payload);
    if (size > max) {
      String violation = "the message has " + size + " bytes; the maximum is " + max;
      context.fail(done, Failure.Kind.TOO_LARGE, violation);
    }
    return size <= max;
  }

  public void received(Peer from, TreeMessage message) {
    if (message instanceof MessageBundle bundle) {
      bundle.batches().forEach(batch -> received(from, batch));
      return;
    }
    if (message instanceof Adopt adopt) {
      joins.admit(adopt.join(), adopt.depth());
      return;
    }
    if (message instanceof TakenOver news) {
      durables.takenOver(news);
      return;
    }
    TopicNode topic = topics.find(message.topic());
    if (topic == null) {
      unknownTopic(from, message);
    } else if (message instanceof MessageBatch carry) {
      topic.carried(from, carry.numbered());
    } else if (message instanceof ParentHeartbeat beat) {
      topic.beat(from, beat);
    } else if (message instanceof Refresh refresh) {
      topic.refreshed(from, refresh);
    } else if (message instanceof Invite invite) {
      topic.invite(invite);
    } else if (message instanceof Invited invited) {
      topic.invited(from, invited);
    } else if (message instanceof TreeMessage.JoinDenied denied) {
      topic.subscribers().endAll(Failure.of(Failure.Kind.PERMISSION_DENIED, denied.reason()));
    } else if (message instanceof TreeMessage.Crowded) {
      topic.crowded();
    } else if (message instanceof TreeMessage.NoRoom refusal) {
      topic.noRoom(refusal);
    } else if (message instanceof NotParent) {
      topic.notParent(from);
    } else if (message instanceof Leave) {
      topic.left(from);
    } else if (message instanceof FetchRequest pull) {
      topic.pulled(pull);
    } else if (message instanceof FetchResponse pulled) {
      topic.caughtUp(pulled);
    } else {
      throw new IllegalArgumentException(
          message.getClass()
              + " expects a response, so it must be sent as a request and not as a one-way"
              + " message");
    }
  }

  public void received(Peer from, FilterMessage message) {
    if (message instanceof FilterMessage.Matches matches) {
      remoteFilters.received(from, matches);
    } else if (message instanceof FilterMessage.FilterAcks acks) {
      hostedFilters.received(from, acks);
    }
  }

  public void handled(Peer from, GroupMessage.Handled handled) {
    groups.handled(from, handled);
  }

  private void unknownTopic(Peer from, TreeMessage message) {
    if (message instanceof MessageBatch || message instanceof ParentHeartbeat) {
      context.world().send(from, new Leave(message.topic()));
    } else if (message instanceof Refresh) {
      context.world().send(from, new NotParent(message.topic()));
    }
  }

  /** Handles a refused, broken or silent connection. */
  public void unreachable(Peer peer) {
    topics.all().forEach(topic -> topic.unreachable(peer));
    remoteFilters.unreachable(peer);
  }

  /** Sets a timer that ends with this instance of the node. */
  public void after(Duration delay, Runnable task) {
    context.after(delay, task);
  }

  /** Warns of a token that approaches its share of this node's topics. */
  public void health(HealthReport report) {
    groups.health(report);
    context.stuck().health(report);
    topics
        .largestUser()
        .filter(FairShare.Largest::isNearShare)
        .ifPresent(most ->
            report.action(
                Finding.TOKEN_NEAR_SHARE,
                "token %s holds %d %% of the room for topics with subscribers, and may hold 75 %%; raise -Xmx, or add nodes"
                    .formatted(most.user(), most.percent())));
  }

  public TopicsStats stats() {
    int subscribers = remoteFilters.size();
    int children = 0;
    int maxChildren = 0;
    int depth = 0;
    for (TopicNode topic : topics.all()) {
      subscribers += topic.subscribers().size();
      children += topic.children().size();
      maxChildren = Math.max(maxChildren, topic.children().members().size());
      depth = Math.max(depth, topic.depth());
    }
    return new TopicsStats(topics.size(), subscribers, children, maxChildren, depth);
  }

  public TopicsCounters counters() {
    return context.counters();
  }

  /** Throws {@link IllegalStateException} if an invariant is violated. Called between steps. */
  public void checkInvariants() {
    topics.checkInvariants();
    remoteFilters.checkInvariants();
    context.pages().checkInvariants();
    context.chunks().checkInvariants();
    anycasts.checkInvariants();
    groups.checkInvariants();
  }
}
