package io.kringle.entities.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.CallOptions;
import io.kringle.DurableEntity;
import io.kringle.EntityRef;
import io.kringle.EntityType;
import io.kringle.HostedName;
import io.kringle.Kringle;
import io.kringle.KringleException.Kind;
import io.kringle.KringleFuture;
import io.kringle.common.Bytes;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.entities.messages.EntityId;
import io.kringle.entities.messages.EntityMessage.Handled;
import io.kringle.entities.messages.HostingMessage.Effect;
import io.kringle.entities.messages.HostingMessage.EffectHeaders;
import io.kringle.entities.messages.HostingMessage.Evaluated;
import io.kringle.entities.messages.HostingMessage.Send;
import io.kringle.entities.messages.HostingMessage.TypeOptions;
import io.kringle.entities.messages.Receiver;
import io.kringle.entities.protocol.EntitiesLayer;
import io.kringle.entities.runtime.Accounts.Deposit;
import io.kringle.entities.runtime.Accounts.Grow;
import io.kringle.entities.runtime.Accounts.Read;
import io.kringle.entities.runtime.Accounts.Schedule;
import io.kringle.entities.runtime.Accounts.Transfer;
import io.kringle.node.spi.hosts.Hosts;
import io.kringle.ring.Message;
import io.kringle.testing.RingInspector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests durable entities whose handlers run on clients, for members that know nothing of them. */
final class HostedEntitiesTest extends AccountRing {
  private static final Grant ACCOUNTS_ONLY =
      new Grant("1", "bank", Set.of(Role.WORK), List.of(), List.of("account"), Optional.empty());

  @Override
  void register(Kringle node) {
    // Each test starts its own hosts.
  }

  private int addHost() {
    int host = addClient();
    ring.node(host).entities().register(accounts.definition());
    return host;
  }

  @Test
  void commandsTakeEffectOnceAndInOrderWhileHostsDieAndStop() {
    List<Integer> hosts = new ArrayList<>(List.of(addHost(), addHost()));
    List<KringleFuture<Long>> calls = new ArrayList<>();
    for (int amount = 1; amount <= 300; amount++) {
      calls.add(account(0, "ann").ask(new Deposit(amount)));
      run(0.002);
      if (amount % 50 == 0) {
        int doomed = hosts.removeFirst();
        switch (amount / 50 % 3) {
          case 0 -> ring.crash(doomed);
          case 1 -> get(ring.stop(doomed));
          default -> ring.vanish(doomed);
        }
        hosts.add(addHost());
      }
    }
    calls.forEach(this::get);
    assertThat(stored(0, "ann").orElseThrow().deposits())
        .isEqualTo(LongStream.rangeClosed(1, 300).boxed().toList());
  }

  @Test
  void messagesAndTimersWaitForAHostAndAreReported() {
    int host = addHost();
    get(account(0, "ann").tell(new Schedule(2_000, 7)));
    ring.crash(host);
    run(10);
    assertThat(actions(owner("ann")))
        .anyMatch(line -> line.contains("'account'") && line.endsWith("[no-host]"));
    assertFails(Kind.NO_SERVICE, account(0, "ann").ask(new Read()))
        .withMessageContaining("no process hosts the entity type 'account'");

    addHost();
    assertThat(get(account(0, "ann").ask(new Read()))).as("the timer comes first").isEqualTo(7);
    get(account(0, "ann").tell(new Transfer("bob", 5, false)));
    run(0.5);
    assertThat(balance(0, "bob")).isEqualTo(5);
    assertThat(actions(owner("ann"))).isEmpty();
  }

  @Test
  void aStalledOwnerDoesNotUseUpTheWaitForAHost() {
    int host = addClient();
    int caller = addClient();
    KringleFuture<Long> call =
        account(caller, "ann").ask(new Deposit(1), CallOptions.timeout(Duration.ofSeconds(30)));
    run(2.2);
    ring.pause(owner("ann"), Duration.ofSeconds(2));
    run(2.3);
    ring.node(host).entities().register(accounts.definition());

    assertThat(get(call)).isEqualTo(1);
  }

  @Test
  void failedCommandLeavesTheOthersOfItsBatchRight() {
    addHost();
    get(account(0, "ann").ask(new Deposit(1)));
    EntityRef<Accounts.Order, Long> ann = account(0, "ann");
    var before = ann.ask(new Deposit(2));
    var thrown = ann.tell(new Transfer("bob", 1, true));
    // The host applies this, and the owner rejects it for lack of a reply.
    var mute = ann.ask(new Transfer("bob", 1, false));
    var oversized = ann.tell(new Grow(100_000));
    var after = ann.ask(new Deposit(4));

    assertThat(get(before)).isEqualTo(3);
    assertFails(Kind.REFUSED, thrown).withMessageContaining("changed my mind");
    assertFails(Kind.REFUSED, mute).withMessageContaining("no reply");
    assertFails(Kind.TOO_LARGE, oversized);
    assertThat(get(after)).isEqualTo(7);
  }

  @Test
  void batchWhoseStatesExceedAMessageIsSplit() {
    addHost();
    get(account(0, "ann").tell(new Grow(25_000)));
    var calls =
        IntStream.range(0, 20).mapToObj(i -> account(0, "ann").ask(new Deposit(1))).toList();
    assertThat(calls.stream().map(this::get))
        .isEqualTo(LongStream.rangeClosed(1, 20).boxed().toList());
  }

  /** Adds a host that gives the same response to everything; none if it is empty. */
  private void addLiar(Optional<Message> response) {
    int liar = ring.addClient(ACCOUNTS_ONLY);
    get(ring.joined(liar));
    // Starts the feature, whose handler the liar then replaces.
    RingInspector.stack(ring, liar).layer(EntitiesLayer.class);
    Hosts hosts = RingInspector.stack(ring, liar).layer(Hosts.class);
    hosts.serve(
        HostedName.Kind.ENTITY,
        () -> new TreeMap<>(Map.of("account", new TypeOptions(true))),
        (name, owner, request, responder) -> response.ifPresent(responder::reply));
    ring.node(liar).entities().register(accounts.definition());
  }

  private static Optional<Message> effect(Handled response, Receiver... receivers) {
    List<Send> messages =
        List.of(receivers).stream().map(to -> new Send(to, Bytes.utf8("1"))).toList();
    Effect effect =
        new Effect(
            Optional.of(Bytes.utf8("{}")),
            false,
            response,
            messages,
            List.of(),
            EffectHeaders.NONE,
            Optional.empty());
    return Optional.of(new Evaluated(List.of(effect), Optional.empty()));
  }

  @Test
  void hostReachesNothingThatItsTokenDoesNotCover() {
    for (Receiver receiver :
        List.of(
            new EntityId("vault", "1"),
            new Receiver.ToQueue("account"),
            new Receiver.ToTopic("account"))) {
      addLiar(effect(Handled.NO_REPLY, receiver));
      assertFails(Kind.PERMISSION_DENIED, account(0, "ann").tell(new Deposit(1)))
          .withMessageContaining("may not send to " + receiver);
      ring.crash(ring.size() - 1);
    }
    assertThat(stored(0, "ann")).isEmpty();
  }

  @Test
  void invalidResponseFailsTheCommandAndChangesNothing() {
    for (Optional<Message> lie :
        List.of(
            effect(new Handled(Optional.empty(), "no code!")),
            Optional.<Message>of(new Evaluated(List.of(), Optional.empty())),
            Optional.<Message>of(new TypeOptions(true)))) {
      addLiar(lie);
      assertFails(Kind.REFUSED, account(0, "ann").tell(new Deposit(1)))
          .withMessageContaining("invalid");
      ring.crash(ring.size() - 1);
    }
    assertThat(stored(0, "ann")).isEmpty();
  }

  @Test
  void hostThatNeverAnswersHoldsUpOnlyItsOwnType() {
    addLiar(Optional.empty());
    EntityType<Long, Long> echo = EntityType.of("echo", Long.class, Long.class);
    ring.node(addClient())
        .entities()
        .register(
            DurableEntity.of(
                echo, Long.class, 0L, (state, number, effect) -> effect.reply(number)));
    var unanswered =
        account(0, "ann").ask(new Deposit(1), CallOptions.timeout(LIMIT.minusSeconds(10)));

    assertThat(get(ring.node(0).entities().of(echo).ref("ann").ask(4L))).isEqualTo(4);
    run(6);
    assertThat(warnings(owner("ann"))).anyMatch(line -> line.endsWith("[entity-blocked]"));
    assertFails(Kind.TIMEOUT, unanswered);
  }
}
