package io.kringle.node.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.DurableEntity;
import io.kringle.EntityType;
import io.kringle.Kringle;
import io.kringle.common.Result;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import io.kringle.node.permissions.GuardedRing.Liar;
import io.kringle.node.permissions.GuardedRing.Sent;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.watches.HintMessage;
import io.kringle.replication.watches.WatchMessage.WatchRequest;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Replays a client's requests in two rings that differ only outside its prefix, with forged cursors
 * and pages of one. The responses must be equal, apart from versions and times. The subjects are
 * the registered requests that have a cursor or a prefix.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ScopeIsolationTest {
  private static final String OWN = "own-";
  private static final Grant NARROW = GuardedRing.grant(Role.ADMIN, OWN);
  private static final List<String> FOREIGN = List.of("alien-", "ow", "secret-");
  private static final List<String> GUESSES = List.of("", "0", "a", "b", "ow", OWN, "secret-");
  private static final Set<String> CURSORS = Set.of("after", "from", "fromKey", "prefix", "part");
  private static final Pattern VERSIONS_AND_TIMES = Pattern.compile("applied|upTo|last|.*Millis");

  /** More than a member reports of each kind of name. */
  private static final int MANY = 210;

  private final GuardedRing bare = new GuardedRing();
  private final GuardedRing shared = new GuardedRing();

  private record Request(Optional<Id> collection, Message message) {}

  @AfterEach
  void stop() {
    bare.closeAfterLies();
    shared.closeAfterLies();
  }

  @Test
  void aClientCannotTellRingsApartThatDifferOnlyOutsideItsPrefixes() {
    for (GuardedRing ring : List.of(bare, shared)) {
      useEverything(ring, ring.client(NARROW), OWN);
      // A restricted client is denied before it gets to this request.
      ring.get(ring.client(Grant.OPEN).members().clients());
    }
    for (String prefix : FOREIGN) {
      useEverything(shared, shared.member(), prefix);
    }
    crowd(shared);
    shared.run(Duration.ofMinutes(1));
    bare.run(shared.ring.now().minus(bare.ring.now()));
    Liar inBare = bare.liar(NARROW);
    Liar inShared = shared.liar(NARROW);

    Set<Request> requests = requests();
    List<String> differences = new ArrayList<>();
    for (Request request : requests) {
      String expected = ask(inBare, request);
      String actual = ask(inShared, request);
      if (!actual.equals(expected)) {
        differences.add("%s%n  %s%n  %s%n".formatted(request.message(), expected, actual));
      }
    }

    assertThat(differences).isEmpty();
    assertThat(GuardedRing.SCHEMA.types().values())
        .filteredOn(type -> GuardedRing.SCHEMA.isAllowedFromClients(type) && hasCursor(type))
        .filteredOn(type -> requests.stream().map(Request::message).noneMatch(type::isInstance))
        .as("the requests that were not tried")
        .isEmpty();
  }

  private static void useEverything(GuardedRing ring, Kringle caller, String prefix) {
    List<CompletionStage<?>> started = new ArrayList<>();
    for (Operation operation : Operations.all()) {
      String name = prefix + started.size() + "-";
      started.add(operation.run().apply(new Operation.Caller(caller, ring.member(), name)));
      ring.run(Duration.ofMillis(50));
    }
    ring.run(Duration.ofSeconds(5));
  }

  /** Adds many names that sort before the client's, and records that fill a chunk of a scan. */
  private static void crowd(GuardedRing ring) {
    Kringle member = ring.member();
    for (int i = 0; i < MANY; i++) {
      String name = "alien" + i;
      ring.get(member.tasks().queue(name, String.class).enqueue("task"));
      ring.get(member.sagas().saga(name, String.class).start("id", "input"));
      EntityType<Long, Long> type = EntityType.of(name, Long.class, Long.class);
      member.entities().register(DurableEntity.of(type, Long.class, 0L, (s, c, effect) -> effect));
    }
    FOREIGN.forEach(key -> ring.get(member.store().put(key, new byte[300_000])));
  }

  /** Returns variants of what the client has sent, and requests that no honest client sends. */
  private Set<Request> requests() {
    Set<Request> requests = new LinkedHashSet<>();
    List<Message> forged = new ArrayList<>();
    forged.add(new ClientMessage.Locate(Id.ZERO, Optional.empty()));
    forged.add(new HintMessage.Survey(OWN));
    forged.add(catchUp(Id.ZERO, Id.ZERO));
    FOREIGN.stream().map(Id::ofKey).forEach(id -> forged.add(catchUp(id, id.next().next())));
    forged.forEach(message -> requests.add(new Request(Optional.empty(), message)));
    for (Sent sent : bare.sent) {
      if (hasCursor(sent.message().getClass())) {
        Message small = with(with(with(sent.message(), "limit", 1), "max", 1), "hold", false);
        for (Message request : List.of(small, with(small, "prefix", OWN))) {
          for (String guess : GUESSES) {
            for (String cursor : CURSORS.stream().sorted().toList()) {
              requests.add(new Request(sent.collection(), with(request, cursor, guess)));
            }
          }
        }
      }
    }
    return requests;
  }

  /** A target makes the leader read all records of the range. */
  private static Message catchUp(Id from, Id to) {
    return new WatchRequest(from, to, OWN, false, true, 1, Long.MAX_VALUE, false, "", 0);
  }

  private static boolean hasCursor(Class<?> type) {
    return type.isRecord()
        && Stream.of(type.getRecordComponents()).anyMatch(it -> CURSORS.contains(it.getName()));
  }

  /** Replaces a component; returns the message itself if it has none that accepts the value. */
  private static Message with(Message message, String name, Object value) {
    RecordComponent[] components = message.getClass().getRecordComponents();
    try {
      Constructor<? extends Message> constructor =
          message
              .getClass()
              .getDeclaredConstructor(
                  Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(
          Stream.of(components)
              .map(each -> each.getName().equals(name) ? value : valueOf(each, message))
              .toArray());
    } catch (ReflectiveOperationException | IllegalArgumentException notAccepted) {
      return message;
    }
  }

  private static Object valueOf(RecordComponent component, Object record) {
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    try {
      return accessor.invoke(record);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError(component.toString(), impossible);
    }
  }

  private static String ask(Liar liar, Request request) {
    Result<Message> result =
        request
            .collection()
            .map(collection -> liar.ask(collection, request.message()))
            .orElseGet(() -> liar.ask(request.message()));
    return masked(result);
  }

  private static String masked(Object value) {
    if (value instanceof Record) {
      return Stream.of(value.getClass().getRecordComponents())
          .filter(each -> !VERSIONS_AND_TIMES.matcher(each.getName()).matches())
          .map(each -> each.getName() + "=" + masked(valueOf(each, value)))
          .collect(Collectors.joining(", ", value.getClass().getSimpleName() + "[", "]"));
    }
    if (value instanceof Collection<?> items) {
      return items.stream().map(ScopeIsolationTest::masked).toList().toString();
    }
    return value instanceof Optional<?> some ? masked(some.stream().toList()) : value.toString();
  }
}
