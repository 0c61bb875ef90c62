package io.kringle.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.kringle.KringleException;
import io.kringle.KringleStore;
import io.kringle.auth.Authenticator.Verdict;
import io.kringle.common.access.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The admin token from {@code init} while the arc that stores it is unavailable or lost. */
final class RecoveryTokensTest {
  private static final InetAddress FROM = InetAddress.getLoopbackAddress();

  private final Tokens.Created admin =
      InitialTokens.generate("admin", EnumSet.of(Role.ADMIN), Instant.EPOCH);
  private final Tokens.Created client =
      InitialTokens.generate("client", EnumSet.of(Role.READ), Instant.EPOCH);
  private final InitialTokens initial = new InitialTokens(List.of(admin.issued(), client.issued()));
  private final String id = admin.issued().grant().id();
  private final SortedMap<String, byte[]> records = new TreeMap<>();
  private final KringleStore ring = MapStore.over(records);

  @TempDir Path data;

  @BeforeEach
  void storeTokens() {
    initial.storeIn(ring).toCompletableFuture().join();
  }

  private Tokens start(KringleStore store) {
    return Tokens.in(Optional.of(data), store);
  }

  private Tokens startFounder() throws IOException {
    Path file = Files.writeString(data.resolve(InitialTokens.FILE), initial.text());
    Tokens node = start(ring);
    Files.delete(file);
    return node;
  }

  private Authenticator restartInOutage() {
    KringleException cause = new KringleException(KringleException.Kind.UNAVAILABLE, "no majority");
    return new Authenticator(start(MapStore.failing(cause)), Optional.empty());
  }

  private static boolean isAccepted(CompletionStage<Verdict> verdict) {
    return verdict
        .handle((got, failure) -> got instanceof Verdict.Accepted)
        .toCompletableFuture()
        .join();
  }

  private static void refresh(Tokens node) {
    node.recovery.refresh().toCompletableFuture().join();
  }

  @Test
  void outageAdmitsOnlyTheAdminTokenAndOnlyForRecovery() throws IOException {
    startFounder();
    Authenticator node = restartInOutage();

    assertThat(isAccepted(node.authenticateForRecovery(admin.text(), FROM))).isTrue();
    assertThat(isAccepted(node.authenticate(admin.text(), FROM))).isFalse();
    assertThat(isAccepted(node.authenticateForRecovery(client.text(), FROM))).isFalse();
    String guess = Token.generate(id, new SecureRandom());
    assertThat(isAccepted(node.authenticateForRecovery(guess, FROM))).isFalse();
    assertThat(data.resolve(RecoveryTokens.FILE)).content().doesNotContain(admin.text());
  }

  @Test
  void nodeThatJoinsLaterLearnsTheToken() {
    refresh(start(ring));

    assertThat(isAccepted(restartInOutage().authenticateForRecovery(admin.text(), FROM))).isTrue();
  }

  @Test
  void revocationAtAnotherNodeOutlastsOutageLostRangeAndReturnOfTheInitialFile()
      throws IOException {
    Tokens node = startFounder();
    new Tokens(ring).revoke(id).toCompletableFuture().join();
    refresh(node);
    records.clear();
    refresh(node);
    Files.writeString(data.resolve(InitialTokens.FILE), initial.text());

    assertThat(records).isEmpty();
    assertThat(
            isAccepted(new Authenticator(node, Optional.empty()).authenticate(admin.text(), FROM)))
        .isFalse();
    assertThat(isAccepted(restartInOutage().authenticateForRecovery(admin.text(), FROM))).isFalse();
  }

  @Test
  void tokenOfALostRangeIsStoredAgain() throws IOException {
    startFounder();
    records.clear();
    refresh(start(ring));

    assertThat(records).containsOnlyKeys(Tokens.KEY_PREFIX + id);
  }
}
