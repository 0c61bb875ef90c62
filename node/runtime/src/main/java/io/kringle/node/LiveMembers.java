package io.kringle.node;

import io.kringle.ClientList;
import io.kringle.KringleFuture;
import io.kringle.KringleMembers;
import io.kringle.KringleRing;
import io.kringle.MemberChange;
import io.kringle.MemberList;
import io.kringle.MemberPage;
import io.kringle.Registration;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Implements {@link KringleMembers}, and runs a {@link MemberMonitor} while it has listeners. */
final class LiveMembers implements KringleMembers, FeatureRuntime {

  /** No walk takes this long, and a much longer delay would overflow a timer. */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private final NodeContext context;
  private final ChangeListeners<RingMember, MemberChange> listeners;
  private final MemberTable table;
  private final LiveRing ring;
  private volatile State state = State.JOINING;
  private volatile boolean closed;

  LiveMembers(NodeContext context) {
    this.context = context;
    table = new MemberTable(this::publish);
    listeners =
        new ChangeListeners<>(
            "member listener",
            context.calls(),
            context.handlers(),
            MemberBacklog::new,
            table::members,
            this::demand);
    ring = new LiveRing(context.calls(), context.handlers(), () -> state().isServing());
  }

  private void publish(RingMember member) {
    listeners.publish(member);
  }

  @Override
  public Map<Class<?>, Object> apis() {
    BackupService backups = new LiveBackups(context.calls(), context.memberOnly());
    return Map.of(
        KringleMembers.class, this, KringleRing.class, ring, BackupService.class, backups);
  }

  @Override
  public RingMember self() {
    return NodeMessage.Profile.of(context.member(), state())
        .toMember(Id.ofHex(context.node().id()), Endpoint.parse(context.node().endpoint()));
  }

  private State state() {
    State present = state;
    return closed && present != State.LEFT ? State.STOPPED : present;
  }

  @Override
  public KringleFuture<MemberList> list(Duration timeout) {
    return context.calls().validating(() -> walk(limit(timeout)));
  }

  private static Duration limit(Duration timeout) {
    return Arguments.timeout(timeout).compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT;
  }

  private KringleFuture<MemberList> walk(Duration limit) {
    return context
        .calls()
        .ask(
            Lane.LISTINGS,
            (stack, done) ->
                MembersLayer.of(stack).list(stack, NodeMessage.DescribeNode.ALL, limit, done));
  }

  @Override
  public KringleFuture<MemberPage> page(Optional<String> after, int limit, Duration timeout) {
    Objects.requireNonNull(after, "the cursor is null");
    return context
        .calls()
        .validating(
            () -> {
              MemberPage.validate(after, limit);
              return listing(after.isEmpty(), limit(timeout))
                  .onLoop()
                  .thenApply(ring -> ring.page(after, limit));
            });
  }

  private KringleFuture<MemberList> listing(boolean isFirstPage, Duration limit) {
    return context
        .calls()
        .ask(
            Lane.LISTINGS,
            (stack, done) -> MembersLayer.of(stack).listForPage(stack, isFirstPage, limit, done));
  }

  @Override
  public KringleFuture<ClientList> clients(Duration timeout) {
    return context.calls().validating(() -> census(limit(timeout)));
  }

  private KringleFuture<ClientList> census(Duration limit) {
    return context
        .calls()
        .ask(
            Lane.LISTINGS, (stack, done) -> MembersLayer.of(stack).listClients(stack, limit, done));
  }

  @Override
  public Registration listen(Consumer<MemberChange> listener) {
    return listeners.add(listener);
  }

  private void demand(ProtocolStack stack, boolean hasListeners) {
    if (hasListeners) {
      MembersLayer.of(stack).startMonitor(table);
    } else {
      MembersLayer.of(stack).stopMonitor();
      table.clear();
    }
  }

  @Override
  public void attach(ProtocolStack stack) {
    MembersLayer.of(stack).onStateChange(changed -> state = changed);
    MembersLayer.of(stack).clients.attach(context.calls().timers());
    listeners.attach(stack);
    ring.attach(stack);
  }

  @Override
  public void close() {
    closed = true;
  }
}
