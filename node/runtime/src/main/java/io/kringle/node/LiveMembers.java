package io.kringle.node;

import io.kringle.ClientList;
import io.kringle.HostedName;
import io.kringle.KringleFuture;
import io.kringle.KringleMembers;
import io.kringle.KringleRing;
import io.kringle.MemberChange;
import io.kringle.MemberList;
import io.kringle.MemberPage;
import io.kringle.Registration;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.SlowOperations;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.CallQueue;
import io.kringle.node.spi.FeatureRuntime;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.admission.Lane;
import io.kringle.node.spi.hosts.HostReports;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.spi.BackupService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Implements {@link KringleMembers}, and runs a {@link MemberMonitor} while it has listeners. */
final class LiveMembers implements KringleMembers, FeatureRuntime {

  /** No walk takes this long, and a much longer delay would overflow a timer. */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);

  private final NodeContext context;
  private final CallQueue calls;
  private final ChangeListeners<RingMember, MemberChange> listeners;
  private final MemberTable table;
  private final LiveRing ring;
  private volatile State state = State.JOINING;
  private volatile boolean closed;

  LiveMembers(NodeContext context) {
    this.context = context;
    calls = context.calls();
    table = new MemberTable(this::publish);
    listeners =
        new ChangeListeners<>(
            "member listener", context, MemberBacklog::new, table::members, this::demand);
    ring = new LiveRing(context, () -> state().isServing());
  }

  private void publish(RingMember member) {
    listeners.publish(member);
  }

  @Override
  public Map<Class<?>, Object> apis() {
    BackupService backups = new LiveBackups(calls, context.memberOnly());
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
    return calls.validating(() ->
        ask(
            timeout,
            (layer, limit, done) -> layer.list(NodeMessage.DescribeNode.ALL, limit, done)));
  }

  private interface Query<T> {
    void start(MembersLayer layer, Duration timeout, Consumer<Result<T>> done);
  }

  private <T> KringleFuture<T> ask(Duration timeout, Query<T> query) {
    Duration limit = Arguments.timeout(timeout).compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT;
    return CallQueue.harmless(
        calls.ask(
            Lane.LISTINGS, (stack, done) -> query.start(MembersLayer.of(stack), limit, done)));
  }

  @Override
  public KringleFuture<MemberPage> page(Optional<String> after, int limit, Duration timeout) {
    Objects.requireNonNull(after, "the cursor is null");
    return calls.validating(() -> {
      MemberPage.validate(after, limit);
      Query<MemberList> listing =
          (layer, time, done) -> layer.listings.members(after.isEmpty(), time, done);
      return ask(timeout, listing).onLoop().thenApply(ring -> ring.page(after, limit));
    });
  }

  @Override
  public KringleFuture<ClientList> clients(Duration timeout) {
    return calls.validating(
        () -> ask(timeout, (layer, limit, done) -> layer.listings.clients(limit, done)));
  }

  @Override
  public KringleFuture<List<HostedName>> hosts() {
    return context
        .listResources(Role.MONITOR, Grant.ALL, LIST_TIMEOUT)
        .thenApply(HostReports::read);
  }

  @Override
  public KringleFuture<SlowOperations> slowOperations() {
    return ask(LIST_TIMEOUT, MembersLayer::listSlow);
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
    MembersLayer.of(stack).clients.attach(calls.timers());
    listeners.attach(stack);
    ring.attach(stack);
  }

  @Override
  public void close() {
    closed = true;
  }
}
