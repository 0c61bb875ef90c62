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
import io.kringle.replication.Ledgers.NewItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Splits and reassembles messages too large for one entry of a ledger (a replicated log). The
 * chunks are uploaded to the topic's ledger, and then a {@link ChunkManifest} adopts them, so the
 * message has one sequence number. If the publisher dies before writing the manifest, subscribers
 * never see the message. The chunks are retained as long as the manifest.
 *
 * <p>Invariant: at most {@value #MAX_CONCURRENT_WRITES} messages are being split and {@value
 * #MAX_CONCURRENT_READS} reassembled, each of at most {@link TopicOperations#MAX_MESSAGE_BYTES}.
 */
public final class MessageChunks {

  private static final int MAX_CONCURRENT_WRITES = 8;
  private static final int MAX_CONCURRENT_READS = 2;

  private final Ledgers ledgers;
  private final Duration timeout;
  private final Window reads = new Window(MAX_CONCURRENT_READS);
  private final Map<ReadKey, List<Consumer<Result<Optional<Bytes>>>>> readers = new HashMap<>();
  private final RandomGenerator random;
  private int publishing;

  private record ReadKey(String topic, ChunkManifest manifest) {}

  public MessageChunks(Ledgers ledgers, RandomGenerator random, Duration timeout) {
    this.ledgers = ledgers;
    this.random = random;
    this.timeout = timeout;
  }

  /**
   * Appends a message in chunks.
   *
   * @param item has the whole message as its payload
   * @param done called when the manifest is appended; {@code UNAVAILABLE} if it was not and will
   *     not be, {@code OUTCOME_UNKNOWN} if it may be, or {@code OVERLOADED}
   */
  public void append(String topic, NewItem item, Consumer<Result<Ledgers.Appended>> done) {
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
    Bytes message = item.payload();
    LedgerName ledger = LedgerName.of(topic);
    long upload = 1 + random.nextLong(Long.MAX_VALUE);
    Bytes manifest =
        new ChunkManifest(message.size(), ChunkManifest.checksumOf(message), upload).encode();
    addChunks(ledger, upload, message, 0)
        .start(stored -> {
          if (stored instanceof Result.Failed<?> failed) {
            ended.accept(notPublished(failed.failure()));
          } else {
            ledgers.append(ledger, item.uploaded(manifest, upload), timeout, ended);
          }
        });
  }

  private Async<Integer> addChunks(LedgerName ledger, long upload, Bytes message, int number) {
    if (number == ChunkManifest.count(message.size())) {
      return Async.of(number);
    }
    Bytes chunk = ChunkManifest.chunk(message, number);
    Async<Integer> add = done -> ledgers.addChunk(ledger, upload, number, chunk, timeout, done);
    return add.then(stored ->
        stored == number + 1
            ? addChunks(ledger, upload, message, stored)
            : done ->
                done.accept(
                    Result.failed(Failure.Kind.UNAVAILABLE, "the earlier ones have expired")));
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
        ? done -> read(new ReadKey(topic, ChunkManifest.decode(item)), done)
        : Async.of(Optional.of(item));
  }

  /** Reads the first chunk of a message, which has its headers; empty if it is gone. */
  Async<Optional<Bytes>> readFirst(String topic, ChunkManifest manifest) {
    Async<Optional<Bytes>> first = readChunk(topic, manifest, 0);
    return done ->
        reads.submit(release ->
            first.start(result -> {
              done.accept(result);
              release.run();
            }));
  }

  private Async<Optional<Bytes>> readChunk(String topic, ChunkManifest manifest, int number) {
    return manifest.items().isEmpty()
        ? done -> ledgers.readChunk(LedgerName.of(topic), manifest.upload(), number, timeout, done)
        : chunkLedger(topic).read(manifest.items().get(number));
  }

  private void read(ReadKey key, Consumer<Result<Optional<Bytes>>> done) {
    boolean isFirst = !readers.containsKey(key);
    readers.computeIfAbsent(key, none -> new ArrayList<>()).add(done);
    if (isFirst) {
      reads.submit(release ->
          readChunks(key, new byte[key.manifest().size()], 0)
              .start(whole -> {
                Objects.requireNonNull(readers.remove(key)).forEach(reader -> reader.accept(whole));
                release.run();
              }));
    }
  }

  /** Copies the chunks from {@code number} on into the message. */
  private Async<Optional<Bytes>> readChunks(ReadKey key, byte[] message, int number) {
    ChunkManifest manifest = key.manifest();
    if (number == ChunkManifest.count(manifest.size())) {
      Bytes whole = Bytes.of(message);
      boolean isSame = ChunkManifest.checksumOf(whole) == manifest.checksum();
      return Async.of(isSame ? Optional.of(whole) : Optional.empty());
    }
    return readChunk(key.topic(), manifest, number)
        .then(chunk -> {
          if (chunk.isEmpty() || chunk.get().size() != manifest.chunkBytes(number)) {
            return Async.of(Optional.empty());
          }
          byte[] bytes = chunk.get().array();
          System.arraycopy(bytes, 0, message, number * ChunkManifest.CHUNK_BYTES, bytes.length);
          return readChunks(key, message, number + 1);
        });
  }

  public ChunkLedger chunkLedger(String topic) {
    return new ChunkLedger(ledgers, topic, timeout);
  }

  public void checkInvariants() {
    Invariant.holds(
        publishing <= MAX_CONCURRENT_WRITES,
        "too many large messages are being published",
        publishing);
    Invariant.holds(!reads.isIdle() || readers.isEmpty(), "reads and their readers disagree");
  }
}
