package io.kringle.pubsub.protocol.support;

import io.kringle.common.Async;
import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.common.Window;
import io.kringle.pubsub.TopicOperations;
import io.kringle.replication.LedgerName;
import io.kringle.replication.Ledgers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Splits and reassembles messages too large for one entry of a ledger (a replicated log). The
 * chunks go to a separate ledger, and then a {@link ChunkManifest} goes to the topic's ledger, so
 * the message has one sequence number. If the publisher dies before writing the manifest,
 * subscribers never see the message. If a chunk is no longer retained, the message is reported as
 * missed.
 *
 * <p>The chunk ledger has the same byte and age limits as the topic.
 *
 * <p>Invariant: at most {@value #MAX_CONCURRENT_WRITES} messages are being split and {@value
 * #MAX_CONCURRENT_READS} reassembled, each of at most {@link TopicOperations#MAX_MESSAGE_BYTES}.
 */
public final class MessageChunks {

  /** The item limit of a chunk ledger. The byte limit normally applies first. */
  public static final int MAX_RETAINED_CHUNKS = 1_000_000;

  private static final int MAX_CONCURRENT_WRITES = 8;
  private static final int MAX_CONCURRENT_READS = 2;

  private final Ledgers ledgers;
  private final Duration timeout;
  private final Window reads = new Window(MAX_CONCURRENT_READS);
  private final Map<ReadKey, List<Consumer<Result<Optional<Bytes>>>>> readers = new HashMap<>();
  private int publishing;

  private record ReadKey(LedgerName ledger, ChunkManifest manifest) {}

  public MessageChunks(Ledgers ledgers, Duration timeout) {
    this.ledgers = ledgers;
    this.timeout = timeout;
  }

  public static LedgerName ledger(String topic) {
    return LedgerName.of("", topic);
  }

  /**
   * Appends a message in chunks.
   *
   * @param once the optional deduplication key
   * @param done called when the manifest is appended; {@code UNAVAILABLE} if it was not and will
   *     not be, {@code OUTCOME_UNKNOWN} if it may be, or {@code OVERLOADED}
   */
  public void append(
      String topic, Optional<String> once, Bytes message, Consumer<Result<Ledgers.Appended>> done) {
    if (publishing >= MAX_CONCURRENT_WRITES) {
      String reason = " large messages are already being published by this node; retry later";
      done.accept(Result.failed(Failure.Kind.OVERLOADED, publishing + reason));
      return;
    }
    publishing++;
    Consumer<Result<Ledgers.Appended>> ended =
        result -> {
          publishing--;
          done.accept(result);
        };
    appendChunks(topic, message, new ArrayList<>())
        .start(
            stored -> {
              if (stored instanceof Result.Ok<ChunkManifest> ok) {
                ledgers.append(LedgerName.of(topic), once, ok.value().encode(), timeout, ended);
              } else if (stored instanceof Result.Failed<?> failed) {
                ended.accept(notPublished(failed.failure()));
              }
            });
  }

  private Async<ChunkManifest> appendChunks(String topic, Bytes message, List<Long> stored) {
    if (stored.size() == ChunkManifest.count(message.size())) {
      return Async.of(new ChunkManifest(message.size(), ChunkManifest.checksumOf(message), stored));
    }
    Bytes chunk = ChunkManifest.chunk(message, stored.size());
    Async<Ledgers.Appended> append = done -> ledgers.append(ledger(topic), chunk, timeout, done);
    return append.then(
        appended -> {
          stored.add(appended.sequence());
          return appendChunks(topic, message, stored);
        });
  }

  /** Without a manifest the message does not exist, whatever became of the chunk. */
  private static Result<Ledgers.Appended> notPublished(Failure reason) {
    Failure.Kind kind =
        reason.kind() == Failure.Kind.OUTCOME_UNKNOWN ? Failure.Kind.UNAVAILABLE : reason.kind();
    return Result.failed(
        kind,
        "could not store one of the chunks into which this large message is split: "
            + reason.message());
  }

  /**
   * Returns the message for which an item of the topic stands: the item itself at once, unless it
   * is a manifest. Concurrent requests for the same message share one read. The result is empty if
   * a chunk is no longer retained.
   */
  public Async<Optional<Bytes>> read(String topic, Bytes item) {
    return ChunkManifest.isManifest(item)
        ? done -> read(new ReadKey(ledger(topic), ChunkManifest.decode(item)), done)
        : Async.of(Optional.of(item));
  }

  private void read(ReadKey key, Consumer<Result<Optional<Bytes>>> done) {
    boolean isFirst = !readers.containsKey(key);
    readers.computeIfAbsent(key, none -> new ArrayList<>()).add(done);
    if (isFirst) {
      reads.submit(
          release ->
              readChunks(key, new byte[key.manifest().size()], 0)
                  .start(
                      whole -> {
                        Objects.requireNonNull(readers.remove(key))
                            .forEach(reader -> reader.accept(whole));
                        release.run();
                      }));
    }
  }

  /** Copies the chunks from {@code number} on into the message. */
  private Async<Optional<Bytes>> readChunks(ReadKey key, byte[] message, int number) {
    ChunkManifest manifest = key.manifest();
    if (number == manifest.chunks().size()) {
      Bytes whole = Bytes.of(message);
      boolean isSame = ChunkManifest.checksumOf(whole) == manifest.checksum();
      return Async.of(isSame ? Optional.of(whole) : Optional.empty());
    }
    long chunk = manifest.chunks().get(number);
    Async<Ledgers.Page> read = done -> ledgers.read(key.ledger(), chunk - 1, timeout, done);
    return read.then(
        page -> {
          List<Ledgers.Item> items = page.items();
          boolean isKept =
              !items.isEmpty()
                  && items.get(0).sequence() == chunk
                  && items.get(0).payload().size() == manifest.chunkBytes(number);
          if (!isKept) {
            return Async.of(Optional.empty());
          }
          byte[] bytes = items.get(0).payload().array();
          System.arraycopy(bytes, 0, message, number * ChunkManifest.CHUNK_BYTES, bytes.length);
          return readChunks(key, message, number + 1);
        });
  }

  public void checkInvariants() {
    Invariant.holds(
        publishing <= MAX_CONCURRENT_WRITES,
        "too many large messages are being published",
        publishing);
    Invariant.holds(reads.isIdle() == readers.isEmpty(), "reads and their readers disagree");
  }
}
