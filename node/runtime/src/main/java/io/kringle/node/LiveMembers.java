package io.kringle.node;

import io.kringle.KringleFuture;
import io.kringle.KringleMembers;
import io.kringle.MemberChange;
import io.kringle.MemberList;
import io.kringle.Registration;
import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.common.Result;
import io.kringle.node.spi.Arguments;
import io.kringle.node.spi.Handlers;
import io.kringle.node.spi.NodeContext;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Implements {@link KringleMembers}, and runs a {@link MemberMonitor} while it has listeners. */
final class LiveMembers
    implements KringleMembers, ChangeListeners.Source<RingMember, MemberChange> {

  /** No walk takes this long, and a much longer delay would overflow a timer. */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  private final NodeContext context;
  private final ChangeListeners<RingMember, MemberChange> listeners;
  private final MemberTable table;
  private volatile State state = State.JOINING;
  private volatile boolean closed;

  LiveMembers(NodeContext context, Handlers handlers) {
    this.context = context;
    listeners = new ChangeListeners<>("member listener", context.calls(), handlers, this);
    table = new MemberTable(listeners::publish);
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

  boolean isServing() {
    return state().isServing();
  }

  @Override
  public KringleFuture<MemberList> list(Duration timeout) {
    return context.calls().validating(() -> walk(Arguments.timeout(timeout)));
  }

  private KringleFuture<MemberList> walk(Duration timeout) {
    Duration limit = timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT;
    return context
        .calls()
        .ask(
            (stack, done) ->
                MembersLayer.of(stack).list(stack, limit, list -> done.accept(Result.ok(list))));
  }

  @Override
  public Registration listen(Consumer<MemberChange> listener) {
    return listeners.add(listener);
  }

  @Override
  public ChangeListeners.Backlog<RingMember, MemberChange> newBacklog() {
    return new MemberBacklog();
  }

  @Override
  public List<RingMember> current() {
    return table.members();
  }

  @Override
  public void demand(ProtocolStack stack, boolean hasListeners) {
    if (hasListeners) {
      MembersLayer.of(stack).startMonitor(table);
    } else {
      MembersLayer.of(stack).stopMonitor();
      table.clear();
    }
  }

  void attach(ProtocolStack stack) {
    MembersLayer.of(stack).onStateChange(changed -> state = changed);
    listeners.attach(stack);
  }

  void close() {
    closed = true;
  }
}
