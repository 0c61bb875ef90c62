package io.kringle.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.KringleStore;
import io.kringle.StoreEntry;
import io.kringle.WriteCondition;
import io.kringle.common.access.Role;
import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * A member's copy of the {@linkplain InitialTokens initial} admin token, with which an operator
 * recovers the arc that stores that token. Thread-safe.
 *
 * <p>Invariant: a token that this node has seen revoked never returns to the copy. The node reads
 * the token every second, whether or not anybody presents it.
 */
final class RecoveryTokens {
  static final String FILE = "recovery-tokens.jsonl";

  private static final Logger LOG = Logs.get(RecoveryTokens.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_SEARCHED = 100;

  private final KringleStore store;
  private final Optional<Path> file;
  private final List<IssuedToken> kept = new CopyOnWriteArrayList<>();

  /** False on a node that has joined later, until it has asked the ring. */
  private volatile boolean isKnown;

  /** What the file contains. Guarded by this. */
  private List<IssuedToken> saved;

  private RecoveryTokens(
      KringleStore store, Optional<Path> file, List<IssuedToken> tokens, boolean isSaved) {
    this.store = store;
    this.file = file;
    kept.addAll(admins(tokens.stream()));
    saved = isSaved ? List.copyOf(kept) : List.of();
    isKnown = isSaved || !kept.isEmpty();
  }

  /** Returns a copy that has no token. */
  static RecoveryTokens none(KringleStore store) {
    return new RecoveryTokens(store, Optional.empty(), List.of(), true);
  }

  /**
   * Reads the copy of a node, which begins with its initial tokens.
   *
   * @throws IOException if the file is unreadable or damaged
   */
  static RecoveryTokens in(Optional<Path> data, KringleStore store, InitialTokens initial)
      throws IOException {
    Optional<Path> file = data.map(directory -> directory.resolve(FILE));
    boolean isSaved = file.filter(Files::exists).isPresent();
    RecoveryTokens copy =
        new RecoveryTokens(
            store, file, (isSaved ? InitialTokens.read(file.get()) : initial).all(), isSaved);
    copy.save();
    return copy;
  }

  private static List<IssuedToken> admins(Stream<IssuedToken> tokens) {
    return tokens.filter(RecoveryTokens::isAdmin).toList();
  }

  static boolean isAdmin(IssuedToken token) {
    return token.grant().roles().contains(Role.ADMIN);
  }

  Optional<IssuedToken> find(String id) {
    return kept.stream().filter(token -> token.grant().id().equals(id)).findFirst();
  }

  /**
   * Drops a token that this node has revoked, and completes when other members have had time to.
   */
  CompletionStage<Void> revoked(String id) {
    if (find(id).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    forget(id);
    return CompletableFuture.runAsync(
        this::save, CompletableFuture.delayedExecutor(2 * INTERVAL_NANOS, TimeUnit.NANOSECONDS));
  }

  private void forget(String id) {
    kept.removeIf(token -> token.grant().id().equals(id));
  }

  /** Refreshes the copy repeatedly, for as long as it may change and {@code goesOn} holds. */
  void follow(BooleanSupplier goesOn) {
    long began = System.nanoTime();
    if (goesOn.getAsBoolean()) {
      var unused =
          refresh()
              .whenComplete(
                  (done, failure) -> {
                    if (failure != null || !kept.isEmpty() || !isSaved()) {
                      long pause = INTERVAL_NANOS - (System.nanoTime() - began);
                      CompletableFuture.delayedExecutor(pause, TimeUnit.NANOSECONDS)
                          .execute(() -> follow(goesOn));
                    }
                  });
    }
  }

  /** Compares the copy with the ring, and saves it. Fails if the ring does not respond. */
  CompletionStage<Void> refresh() {
    return CompletableFuture.completedFuture(isKnown)
        .thenCompose(known -> known ? compareAll() : search())
        .whenCompleteAsync((done, failure) -> save());
  }

  private CompletionStage<Void> search() {
    return store
        .scan(Optional.empty(), Tokens.KEY_PREFIX + InitialTokens.ID_PREFIX, MAX_SEARCHED)
        .thenAccept(
            page -> {
              kept.addAll(
                  admins(page.entries().stream().flatMap(each -> Tokens.parse(each).stream())));
              isKnown = true;
            });
  }

  private CompletionStage<Void> compareAll() {
    return CompletableFuture.allOf(
        kept.stream()
            .map(
                token ->
                    store
                        .get(Tokens.KEY_PREFIX + token.grant().id())
                        .thenCompose(entry -> compare(token, entry))
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** A revocation leaves a record, so an absent one was lost with its range. */
  private CompletionStage<Boolean> compare(IssuedToken token, StoreEntry entry) {
    if (entry.value().isEmpty() && kept.contains(token)) {
      return store
          .put(entry.key(), token.toBytes(), WriteCondition.ABSENT, Optional.empty())
          .thenApply(written -> true);
    }
    if (Tokens.parse(entry).isEmpty()) {
      forget(token.grant().id());
    }
    return CompletableFuture.completedFuture(true);
  }

  /** Blocks. A failure is repeated at the next refresh. */
  private synchronized void save() {
    List<IssuedToken> now = List.copyOf(kept);
    if (file.isPresent() && !now.equals(saved)) {
      try {
        if (now.isEmpty() && Files.exists(file.get())) {
          // Needs no free space, unlike a replacement.
          Files.write(
              file.get(),
              new byte[0],
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.SYNC,
              StandardOpenOption.WRITE);
        } else {
          AtomicFile.write(file.get(), new InitialTokens(now).text().getBytes(UTF_8));
        }
        saved = now;
      } catch (IOException failed) {
        LOG.warn("cannot write {}: {}", file.get(), FileFailures.explain(failed));
      }
    }
  }

  private synchronized boolean isSaved() {
    return file.isEmpty() || kept.equals(saved);
  }
}
