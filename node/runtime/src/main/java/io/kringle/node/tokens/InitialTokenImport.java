package io.kringle.node.tokens;

import io.kringle.Kringle;
import io.kringle.auth.InitialTokens;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/** Stores a new ring's first access tokens ({@link InitialTokens}) from a file in the ring. */
public final class InitialTokenImport {
  private static final Logger LOG = Logs.get(InitialTokenImport.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Kringle node;
  private final InitialTokens tokens;
  private final Path file;

  private InitialTokenImport(Kringle node, InitialTokens tokens, Path file) {
    this.node = node;
    this.tokens = tokens;
    this.file = file;
  }

  /**
   * Stores the tokens, retrying until the node ends, and then deletes their file.
   *
   * @param node has joined its ring
   * @return completes normally after the first attempt, so an outage does not prevent a start
   */
  public static CompletionStage<Void> start(Kringle node, Optional<Path> data) {
    InitialTokens tokens = read(data);
    return tokens.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : new InitialTokenImport(node, tokens, data.orElseThrow().resolve(InitialTokens.FILE))
            .attempt();
  }

  /** Returns the tokens in a data directory; none, with a warning, if their file is unusable. */
  public static InitialTokens read(Optional<Path> data) {
    try {
      return data.isPresent() ? InitialTokens.in(data.get()) : InitialTokens.NONE;
    } catch (IOException unusable) {
      LOG.warn("cannot read the initial tokens: {}", FileFailures.explain(unusable));
      return InitialTokens.NONE;
    }
  }

  private CompletionStage<Void> attempt() {
    return tokens
        .storeIn(node.store())
        .handle((stored, failure) -> {
          if (failure == null) {
            deleteFile();
          } else if (!node.ended().onLoop().toCompletableFuture().isDone()) {
            node.clock().after(RETRY_DELAY, this::attempt);
          }
          return null;
        });
  }

  private void deleteFile() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException kept) {
      LOG.warn("cannot delete {}, which is no longer needed: {}", file, FileFailures.explain(kept));
    }
  }
}
