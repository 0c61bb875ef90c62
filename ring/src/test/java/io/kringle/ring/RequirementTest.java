package io.kringle.ring;

import static io.kringle.common.Failure.Kind.PERMISSION_DENIED;
import static io.kringle.common.Failure.Kind.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kringle.common.Failure;
import io.kringle.common.access.Grant;
import io.kringle.common.access.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The conditions under which a node accepts a message from a client, and their declaration. */
final class RequirementTest {
  private static final Peer CLIENT = Ids.peer(Ids.id(1));
  private static final Id COLLECTION = Ids.id(2);
  private static final Grant WRITER =
      new Grant(
          "id", "app", EnumSet.of(Role.WRITE), List.of("k/"), List.of("t/"), Optional.empty());
  private static final Requirement DENIED = Requirement.role(Role.READ);
  private static final Requirement BROKEN = Requirement.from(Id.MAX);

  private record Put(String key) implements Message {}

  private record Ping() implements Message {}

  private final Schema schema = new Schema().add(1, Put.class).addCarried(2, Ping.class);

  private static Optional<Failure.Kind> check(Requirement requirement) {
    return requirement
        .check(new Requirement.Sender(CLIENT, WRITER, Optional.of(COLLECTION)))
        .map(Failure::kind);
  }

  @Test
  void anyOfTheRolesSufficesWithinThePrefixesOfTheToken() {
    assertThat(
            List.of(
                Requirement.key("k/a", Role.READ, Role.WRITE),
                Requirement.name("t/a", Role.WRITE),
                Requirement.topic("dead-letters/group/t/a", Role.WRITE),
                Requirement.role(Role.READ, Role.WRITE)))
        .map(RequirementTest::check)
        .containsOnly(Optional.empty());
    assertThat(
            List.of(
                Requirement.key("t/a", Role.WRITE),
                Requirement.key("k/a", Role.READ),
                Requirement.name("k/a", Role.WRITE),
                Requirement.topic("k/a", Role.WRITE),
                Requirement.ring(Role.WRITE)))
        .map(RequirementTest::check)
        .containsOnly(Optional.of(PERMISSION_DENIED));
  }

  @Test
  void aClientSpeaksInItsOwnNameToTheCollectionThatItNames() {
    assertThat(
            List.of(
                Requirement.from(CLIENT),
                Requirement.from(CLIENT.id()),
                Requirement.in(COLLECTION)))
        .map(RequirementTest::check)
        .containsOnly(Optional.empty());
    assertThat(
            List.of(
                Requirement.from(new Peer(CLIENT.id(), CLIENT.endpoint(), 2)),
                BROKEN,
                Requirement.in(Id.MAX)))
        .map(RequirementTest::check)
        .containsOnly(Optional.of(REFUSED));
    assertThat(
            Requirement.in(COLLECTION)
                .check(new Requirement.Sender(CLIENT, WRITER, Optional.empty())))
        .isPresent();
  }

  @Test
  void aConjunctionReportsItsFirstFailure() {
    assertThat(check(Requirement.NONE.and(DENIED))).contains(PERMISSION_DENIED);
    assertThat(check(BROKEN.and(DENIED))).contains(REFUSED);
    assertThat(check(Requirement.each(List.of(Requirement.NONE, BROKEN, DENIED), part -> part)))
        .contains(REFUSED);
    assertThat(check(Requirement.each(List.of(Requirement.NONE), part -> part))).isEmpty();
  }

  @Test
  void anAlternativeFailsOnlyIfBothDoAndPrefersTheDenial() {
    assertThat(check(DENIED.or(Requirement.NONE))).isEmpty();
    assertThat(check(Requirement.NONE.or(DENIED))).isEmpty();
    assertThat(check(BROKEN.or(DENIED))).contains(PERMISSION_DENIED);
    assertThat(check(DENIED.or(BROKEN))).contains(PERMISSION_DENIED);
  }

  @Test
  void aSchemaAllowsOnlyWhatWasDeclared() {
    schema.allowFromAllClients(Ping.class);

    assertThat(schema.requirement(new Put("k/a"))).isEmpty();
    assertThat(schema.isAllowedFromClients(Put.class)).isFalse();
    assertThat(schema.isAllowedFromAllClients(Ping.class)).isTrue();
    assertThatThrownBy(() -> schema.allowFromAllClients(Peer.class))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void anyOfTheDeclarationsForATypeSuffices() {
    schema.allowFromClients(Put.class, put -> Requirement.key(put.key(), Role.WRITE));
    schema.allowFromClients(Put.class, put -> Requirement.name(put.key(), Role.WRITE));

    assertThat(List.of("k/a", "t/a", "other"))
        .map(key -> check(schema.requirement(new Put(key)).orElseThrow()).isEmpty())
        .containsExactly(true, true, false);
    assertThat(schema.isAllowedFromAllClients(Put.class)).isFalse();
  }

  @Test
  void aSchemaRegistersEachNumberAndTypeOnce() {
    assertThatThrownBy(() -> schema.add(1, Peer.class))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> schema.add(0, Peer.class))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> schema.add(3, Put.class)).isInstanceOf(IllegalArgumentException.class);
    assertThat(schema.types().values()).filteredOn(schema::isCarried).containsExactly(Ping.class);
  }
}
