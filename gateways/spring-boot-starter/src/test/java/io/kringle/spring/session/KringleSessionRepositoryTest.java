package io.kringle.spring.session;

import static io.kringle.testkit.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kringle.Kringle;
import io.kringle.KringleException;
import io.kringle.StoreEntry;
import io.kringle.testkit.Await;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.session.FindByIndexNameSessionRepository;

/** Tests the repository on a real node. Each copy of a session stands for one request. */
@Tag("integration")
final class KringleSessionRepositoryTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Kringle NODE = Kringle.builder().set("store.timeout", "1m").startAndWait();

  /** How far the time of the ring is ahead of the system clock. */
  private Duration correction = Duration.ZERO;

  private final String namespace = UUID.randomUUID().toString();
  private final KringleSessionRepository sessions = repository(namespace, "io.kringle.spring");

  private record Cart(int items) implements Serializable {}

  @AfterAll
  static void stop() {
    NODE.close();
  }

  private KringleSessionRepository repository(String name, String... packages) {
    return new KringleSessionRepository(
        NODE.store(),
        () -> Instant.now().plus(correction),
        name,
        HOUR,
        List.of(packages),
        getClass().getClassLoader());
  }

  @Test
  void aSessionSurvivesARequestWhileTheSystemClockIsBehind() {
    correction = Duration.ofDays(30);
    String id = login();
    KringleSession request = sessions.findById(id);
    request.setLastAccessedTime(Instant.now());
    sessions.save(request);

    assertThat(request.isExpired()).isFalse();
    assertThat(sessions.findById(id)).isNotNull();
  }

  /** Overwrites every kind of record that sessions store. */
  @ParameterizedTest
  @ValueSource(strings = {"", "junk", ">", "\u0001"})
  void junkInAnyRecordReadsAsAbsent(String start) {
    String prefix = ".session/" + namespace + "/";
    for (String junk : List.of(start, start + "x".repeat(2_000))) {
      KringleSession session = sessions.createSession();
      session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
      sessions.save(session);
      NODE.store()
          .forEach(prefix + "user/", entry -> NODE.store().put(entry.key(), junk).await())
          .await();
      session.setMaxInactiveInterval(HOUR.multipliedBy(10));
      sessions.save(session);
      NODE.store().put(prefix + SessionRecords.hash(session.getId()), junk).await();

      assertThat(sessions.findById(session.getId())).isNull();
      assertThat(sessions.findByPrincipalName("ada")).isEmpty();
      sessions.deleteById(session.getId());
    }
  }

  private String login() {
    KringleSession session = sessions.createSession();
    session.setAttribute("user", "ada");
    sessions.save(session);
    return session.getId();
  }

  private KringleSession find(String id) {
    return Objects.requireNonNull(sessions.findById(id));
  }

  private void set(KringleSession session, String name, Object value) {
    session.setAttribute(name, value);
    sessions.save(session);
  }

  private void setTimeout(String id, Duration timeout) {
    KringleSession session = find(id);
    session.setMaxInactiveInterval(timeout);
    sessions.save(session);
  }

  private List<StoreEntry> records() {
    List<StoreEntry> found = new ArrayList<>();
    NODE.store().forEach(".session/" + namespace + "/", found::add).await();
    return found;
  }

  private StoreEntry onlyRecord() {
    List<StoreEntry> records = records();
    assertThat(records).hasSize(1);
    return records.get(0);
  }

  private String loginAs(String user) {
    String id = login();
    set(find(id), KringleSessionRepository.PRINCIPAL_NAME_INDEX_NAME, user);
    return id;
  }

  @Test
  void theIndexFollowsNewIdsOtherUsersAndEndedSessions() {
    String moved = find(loginAs("ada")).changeSessionId();
    String switched = loginAs("ada");
    set(find(switched), KringleSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada/2");
    sessions.deleteById(loginAs("ada"));
    String expired = loginAs("ada");
    setTimeout(expired, Duration.ofMillis(1));
    await().until(() -> sessions.findById(expired) == null);

    assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(moved);
    assertThat(sessions.findByPrincipalName("ada/2")).containsOnlyKeys(switched);
    assertThat(records())
        .noneMatch(entry -> entry.key().contains(moved) || entry.key().contains("ada/"));
  }

  @Test
  void theIndexOutlivesASessionWhoseTimeoutARequestFromBeforeTheLoginRaises() {
    for (Duration timeout : List.of(Duration.ofDays(30), Duration.ofSeconds(-1))) {
      String id = login();
      KringleSession anonymous = find(id);
      set(find(id), KringleSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
      anonymous.setMaxInactiveInterval(timeout);
      sessions.save(anonymous);

      assertThat(records())
          .filteredOn(entry -> entry.key().contains("/user/"))
          .singleElement()
          .satisfies(entry ->
              assertThat(entry.timeToLive().orElseThrow()).isGreaterThan(Duration.ofDays(31)));
      sessions.deleteById(id);
      assertThat(records()).isEmpty();
    }
  }

  @Test
  void anObjectThatIsSetAgainUnchangedIsNotWritten() {
    String id = login();
    set(find(id), "cart", new Cart(1));
    KringleSession slow = find(id);
    Cart cart = slow.getAttribute("cart");
    set(find(id), "cart", new Cart(2));

    set(slow, "cart", cart);

    assertThat(find(id).<Cart>getAttribute("cart")).isEqualTo(new Cart(2));
  }

  @Test
  void concurrentRequestsThatChangeDifferentAttributesLoseNone() {
    String id = login();
    List<KringleSession> requests = IntStream.range(0, 32).mapToObj(i -> find(id)).toList();
    requests.get(0).removeAttribute("user");
    List<CompletableFuture<Void>> saves = new ArrayList<>();
    for (KringleSession request : requests) {
      String name = "item" + saves.size();
      saves.add(
          CompletableFuture.runAsync(
              () -> set(request, name, new Cart(1)), task -> new Thread(task).start()));
    }
    saves.forEach(Await::join);

    assertThat(find(id).getAttributeNames()).hasSize(32).doesNotContain("user");
  }

  @Test
  void aSaveWritesNeitherWhatWasOnlyReadNorWhatItHasSavedBefore() {
    String id = login();
    KringleSession slow = find(id);
    assertThat(slow.<String>getAttribute("user")).isEqualTo("ada");
    set(slow, "cart", new Cart(1));
    set(find(id), "user", "grace");
    set(find(id), "cart", new Cart(2));

    set(slow, "theme", "dark");
    long version = onlyRecord().version();
    sessions.save(slow);

    assertThat(find(id).<String>getAttribute("user")).isEqualTo("grace");
    assertThat(find(id).<Cart>getAttribute("cart")).isEqualTo(new Cart(2));
    assertThat(onlyRecord().version()).isEqualTo(version);
  }

  @Test
  void aSlowRequestNeitherSetsTheLastAccessBackNorUndoesANewTimeout() {
    String id = login();
    KringleSession slow = find(id);
    KringleSession fast = find(id);
    Instant later = Instant.now().plusSeconds(10).truncatedTo(ChronoUnit.MILLIS);
    fast.setLastAccessedTime(later);
    sessions.save(fast);
    setTimeout(id, Duration.ofDays(2));
    slow.setLastAccessedTime(later.minusSeconds(5));
    sessions.save(slow);

    assertThat(find(id).getLastAccessedTime()).isEqualTo(later);
    assertThat(onlyRecord().timeToLive().orElseThrow()).isGreaterThan(Duration.ofDays(1));
  }

  @Test
  void theRecordExpiresWithTheSessionAndEachAccessRenewsIt() {
    String id = login();
    assertThat(onlyRecord().timeToLive().orElseThrow())
        .isBetween(HOUR.dividedBy(2), HOUR.plus(HOUR));
    NODE.store().expire(onlyRecord().key(), Duration.ofMinutes(10)).await();
    KringleSession request = find(id);
    request.setLastAccessedTime(Instant.now());
    sessions.save(request);
    assertThat(onlyRecord().timeToLive().orElseThrow()).isGreaterThan(HOUR.dividedBy(2));

    setTimeout(id, Duration.ofSeconds(Long.MAX_VALUE));
    setTimeout(id, Duration.ofSeconds(-1));
    assertThat(onlyRecord().timeToLive()).isEmpty();

    setTimeout(id, Duration.ofNanos(1));
    await().until(() -> records().isEmpty());
  }

  @Test
  void aSessionWithATimeoutOfZeroNeverExpires() {
    String id = login();
    setTimeout(id, Duration.ZERO);

    assertThat(sessions.findById(id)).isNotNull();
    assertThat(onlyRecord().timeToLive()).isEmpty();
  }

  @Test
  void aRequestRenewsASessionAtItsStartOnlyIfLittleTimeIsLeft() {
    KringleSession idle = sessions.createSession();
    idle.setLastAccessedTime(Instant.now().minus(Duration.ofMinutes(45)));
    sessions.save(idle);
    Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);

    find(idle.getId()).setLastAccessedTime(start);
    assertThat(find(idle.getId()).getLastAccessedTime()).isEqualTo(start);

    long version = onlyRecord().version();
    KringleSession next = find(idle.getId());
    next.setLastAccessedTime(start.plusSeconds(1));
    assertThat(onlyRecord().version()).isEqualTo(version);

    sessions.deleteById(idle.getId());
    next.setLastAccessedTime(start.plus(Duration.ofMinutes(45)));
    assertThat(records()).isEmpty();
  }

  @Test
  void anExpiredSessionStaysExpiredEvenIfItsRecordIsRemovedLate() {
    KringleSession session = sessions.createSession();
    session.setLastAccessedTime(Instant.now().minus(HOUR));
    sessions.save(session);
    assertThat(records()).hasSize(1);

    session.setLastAccessedTime(Instant.now());
    sessions.save(session);
    assertThat(sessions.findById(session.getId())).isNull();
    assertThatIllegalStateException().isThrownBy(session::changeSessionId);
  }

  @Test
  void aRequestThatOutlastsTheLogoutDoesNotBringTheSessionBack() {
    String id = login();
    KringleSession slow = find(id);
    sessions.deleteById(id);

    set(slow, "cart", new Cart(1));
    assertThat(records()).isEmpty();
    assertThatIllegalStateException().isThrownBy(slow::changeSessionId);
    set(slow, "cart", new Cart(2));
    assertThat(records()).isEmpty();
  }

  @Test
  void aChangedIdKeepsTheLatestAttributesAndTheOldIdReachesNothing() {
    String id = login();
    KringleSession victim = find(id);
    KringleSession attacker = find(id);
    set(find(id), "cart", new Cart(1));

    String changed = victim.changeSessionId();
    set(victim, "role", "admin");
    assertThatIllegalStateException()
        .isThrownBy(() -> set(attacker, "planted", true))
        .withMessageContaining("new id");
    assertThatIllegalStateException().isThrownBy(attacker::changeSessionId);
    attacker.setLastAccessedTime(Instant.now());
    sessions.save(attacker);

    assertThat(sessions.findById(id)).isNull();
    assertThat(find(changed).getAttributeNames()).containsOnly("user", "cart", "role");
    assertThat(records())
        .hasSize(2)
        .allMatch(entry -> entry.timeToLive().isPresent())
        .noneMatch(entry -> entry.text().orElse("").contains(changed));
  }

  @Test
  void aLogoutThatStillHasAnOldIdEndsTheSession() {
    String id = loginAs("ada");
    KringleSession other = find(id);
    other.changeSessionId();
    String latest = other.changeSessionId();

    sessions.deleteById(id);

    assertThat(sessions.findById(latest)).isNull();
    assertThat(sessions.findByPrincipalName("ada")).isEmpty();
  }

  @Test
  void deletingTheSessionsOfAUserEndsOneWhoseIdIsChanging() {
    for (int round = 0; round < 30; round++) {
      KringleSession other = find(loginAs("ada"));
      var changed =
          CompletableFuture.supplyAsync(other::changeSessionId)
              .handle((id, ended) -> other.getId());

      sessions.findByPrincipalName("ada").keySet().forEach(sessions::deleteById);

      assertThat(sessions.findById(Await.join(changed))).isNull();
    }
  }

  @Test
  void invalidatingRightAfterAChangeOfTheIdEndsBothIds() {
    sessions.deleteById(find(login()).changeSessionId());

    StoreEntry forward = onlyRecord();
    assertThat(StoredSession.decode(forward.value().orElseThrow())).isEmpty();
    assertThat(forward.timeToLive()).isPresent();
  }

  @Test
  void theStoreDoesNotRevealAnIdAndOnlyTheIdFindsTheSession() {
    String id = login();
    StoreEntry stored = onlyRecord();
    assertThat(stored.key() + stored.text().orElseThrow()).doesNotContain(id);

    String hash = stored.key().substring(stored.key().lastIndexOf('/') + 1);
    for (String hostile : List.of("", hash, stored.key(), id + "\0", "x".repeat(100_000))) {
      assertThat(sessions.findById(hostile)).isNull();
      sessions.deleteById(hostile);
    }
    assertThat(repository("another application").findById(id)).isNull();
    assertThat(sessions.findById(id)).isNotNull();
  }

  @Test
  void aDamagedRecordIsNoSession() {
    String id = login();
    StoreEntry stored = onlyRecord();
    byte[] value = stored.value().orElseThrow();
    for (int length : List.of(0, 10, value.length - 1)) {
      NODE.store().put(stored.key(), Arrays.copyOf(value, length)).await();
      assertThat(sessions.findById(id)).isNull();
    }
  }

  @Test
  void aSessionThatIsTooLargeNamesItsLargestAttributeAndKeepsItsState() {
    String id = login();
    for (KringleSession session : List.of(find(id), sessions.createSession())) {
      assertThatExceptionOfType(KringleException.class)
          .isThrownBy(() -> set(session, "upload", new byte[1 << 20]))
          .withMessageContainingAll("session is too large", "upload");
    }
    assertThat(find(id).getAttributeNames()).containsOnly("user");
  }

  @Test
  void anAttributeThatCouldNotBeReadBackIsRefused() {
    KringleSessionRepository strict = repository(namespace, "io.kringle.spr");
    KringleSession session = strict.createSession();
    session.setAttribute("carts", List.of(new Cart(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> strict.save(session))
        .withMessageContainingAll(
            "carts", "add io.kringle.spring.session to kringle.session.allowed-packages");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> set(sessions.createSession(), "lock", new Object()))
        .withMessageContainingAll("lock", "Serializable");
  }

  @Test
  void anUnreadableAttributeIsAbsentButRemainsForInstancesThatCanReadIt() {
    String id = login();
    set(find(id), "cart", new Cart(1));
    KringleSessionRepository otherRelease = repository(namespace);
    KringleSession request = Objects.requireNonNull(otherRelease.findById(id));

    assertThat(request.<Cart>getAttribute("cart")).isNull();
    assertThat(request.getAttributeNames()).containsOnly("user");
    set(request, "theme", "dark");
    assertThat(find(id).<Cart>getAttribute("cart")).isEqualTo(new Cart(1));

    request.removeAttribute("cart");
    otherRelease.save(request);
    assertThat(find(id).getAttributeNames()).containsOnly("user", "theme");
  }

  @Test
  void anAttributeWhoseClassIsGoneIsAbsent() {
    String id = login();
    set(find(id), "cart", new Cart(1));
    StoreEntry stored = onlyRecord();
    String renamed = new String(stored.value().orElseThrow(), ISO_8859_1).replace("$Cart", "$Gone");
    NODE.store().put(stored.key(), renamed.getBytes(ISO_8859_1)).await();

    assertThat(find(id).getAttributeNames()).containsOnly("user");
  }
}
