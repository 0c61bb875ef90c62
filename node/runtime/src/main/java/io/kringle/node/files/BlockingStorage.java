package io.kringle.node.files;

import io.kringle.Durability;
import io.kringle.common.Result;
import io.kringle.node.config.NodeConfig;
import io.kringle.replication.ArcStorage;
import io.kringle.storage.StorageOptions;
import io.kringle.storage.StorageProvider;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** A storage that one thread writes before the node starts. Each commit waits for its sync. */
public final class BlockingStorage implements AutoCloseable {
  private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
  private final ArcStorage storage;

  BlockingStorage(StorageProvider engine, StorageOptions ofNode, Path place) throws IOException {
    storage = engine.open(Optional.of(place), synced(ofNode, steps::add));
  }

  /** Opens or creates a storage with a node's engine and settings. */
  public static BlockingStorage open(NodeConfig config, Path place) throws IOException {
    return new BlockingStorage(
        config.storageProvider(), StorageOpener.options(config, _ -> {}), place);
  }

  static StorageOptions synced(StorageOptions ofNode, Executor steps) {
    return new StorageOptions(
        Durability.FSYNC,
        ofNode.reserveBytes(),
        ofNode.memoryLimitBytes(),
        ofNode.engineSettings(),
        steps);
  }

  /** Returns the storage, for reading. */
  public ArcStorage storage() {
    return storage;
  }

  /** Commits the batch that {@code changes} fills; throws an {@link UncheckedIOException}. */
  public void commit(Consumer<ArcStorage.Batch> changes) {
    ArcStorage.Batch batch = storage.batch();
    changes.accept(batch);
    List<Result<Void>> outcome = new ArrayList<>();
    storage.commit(batch, outcome::add);
    try {
      while (outcome.isEmpty()) {
        steps.take().run();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("the start was interrupted"));
    }
    if (outcome.get(0) instanceof Result.Failed<Void> failed) {
      throw new UncheckedIOException(new IOException(failed.failure().message()));
    }
  }

  @Override
  public void close() {
    storage.close();
  }
}
