package io.kringle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kringle.RingMember;
import io.kringle.RingMember.State;
import io.kringle.common.BoundedMap;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.node.NodeMessage.MemberReply;
import io.kringle.node.NodeMessage.Profile;
import io.kringle.node.spi.LayerContext;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Id;
import io.kringle.ring.Inbound;
import io.kringle.ring.LeafSet;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import io.kringle.testkit.Simulation;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a member's reports are validated before an application sees them. */
class HostileMemberTest {

  private static final Peer PEER = new Peer(Id.MAX, new Endpoint("host", 1), 1);

  private static final Peer SELF = peer("self");
  private static final Peer HONEST = peer("honest");
  private static final Peer LIAR = peer("liar");
  private static final Profile UP = new Profile("", List.of(), "1", State.UP, "");

  private final Simulation simulation = new Simulation(1, message -> message);
  private final List<World> worlds = new ArrayList<>();
  private final List<Peer> queried = new ArrayList<>();
  private final List<RingMember> reported = new ArrayList<>();

  private static Peer peer(String name) {
    return new Peer(Id.ofKey(name), new Endpoint(name, 1), 1);
  }

  private static MemberReply reply(Peer self, State state, List<Peer> leaves) {
    return new MemberReply(self, new Profile("", List.of(), "1", state, ""), leaves, leaves, 0);
  }

  private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
  }

  /** Runs a monitor for ten seconds, next to an honest node and a liar. */
  // Justification: the last argument of Routing.ask is such a callback.
  @SuppressWarnings("unchecked")
  private void monitor(Supplier<MemberReply> lie) {
    simulation.start(
        SELF,
        world -> {
          worlds.add(world);
          return fake(Inbound.class, (method, arguments) -> null);
        });
    World world = worlds.get(0);
    LeafSet leaves = LeafSet.alone(SELF, 16).with(List.of(HONEST, LIAR));
    RingView ring = fake(RingView.class, (method, none) -> method.equals("self") ? SELF : leaves);
    Routing routing =
        fake(
            Routing.class,
            (ask, arguments) -> {
              Peer peer = (Peer) arguments[0];
              queried.add(peer);
              Result<Message> result =
                  peer.equals(LIAR)
                      ? Result.ok(lie.get())
                      : peer.equals(HONEST)
                          ? Result.ok(reply(HONEST, State.UP, List.of(SELF)))
                          : Result.failed(Failure.Kind.UNAVAILABLE, "no such node");
              world.after(
                  Duration.ofMillis(1),
                  () -> ((Consumer<Result<Message>>) arguments[3]).accept(result));
              return null;
            });
    new MemberMonitor(
            new LayerContext(
                world, null, ring, routing, null, null, null, null, null, null, null, null),
            () -> new MemberReply(SELF, UP, leaves.clockwise(), leaves.counterClockwise(), 0),
            new MemberTable(reported::add),
            new BoundedMap<>(10))
        .start();
    simulation.run(Duration.ofSeconds(10));
  }

  private void assertOnlyReported(Peer... peers) {
    assertThat(reported)
        .containsExactlyInAnyOrderElementsOf(Stream.of(peers).map(UP::toMember).toList());
  }

  @Test
  void memberCannotImpersonateAnotherMember() {
    monitor(() -> reply(HONEST, State.LEFT, List.of()));

    assertOnlyReported(SELF, HONEST);
  }

  @Test
  void inventedLeavesAreNotReportedAndCauseLimitedTraffic() {
    monitor(() ->
        reply(
            LIAR,
            State.UP,
            IntStream.range(0, 64).mapToObj(i -> peer("x" + queried.size() + "-" + i)).toList()));

    assertOnlyReported(SELF, HONEST, LIAR);
    assertThat(queried).hasSizeBetween(64, 11 * 64);
  }

  @Test
  void malformedTextsAreReplacedOrDropped() {
    Profile profile =
        new Profile("\033[2J", List.of("gpu", "a\nb", "x".repeat(65)), "1 OR 1", State.UP, "");

    assertThat(profile.toMember(PEER))
        .isEqualTo(
            new RingMember(
                Id.MAX.toString(), "host:1", "ffffffff", List.of("gpu"), "unknown", State.UP));
  }

  @Test
  void oversizedListsAreRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Profile("a", Collections.nCopies(33, "tag"), "1", State.UP, ""));
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            new MemberReply(PEER, Profile.UNKNOWN, Collections.nCopies(65, PEER), List.of(), 0));
  }
}
