package io.kringle.pubsub.protocol.support;

import io.kringle.common.Bytes;
import io.kringle.common.Failure;
import io.kringle.common.Result;
import io.kringle.pubsub.TopicOperations;
import io.kringle.replication.Ledgers;
import io.kringle.ring.Id;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Splits and reassembles messages too large for one entry of a ledger (a replicated log). The
 * chunks go to a separate ledger, and then a {@link ChunkManifest} goes to the topic's ledger, so
 * the message has one sequence number. If the publisher dies before writing the manifest,
 * subscribers never see the message. If a chunk is no longer retained, the message is reported as
 * missed.
 *
 * <p>The chunk ledger has the same byte and age limits as the topic. Its id is the hash of the
 * topic's name prefixed with a byte that never occurs in UTF-8, so it cannot collide with a topic.
 *
 * <p>Invariant: at most {@value #MAX_CONCURRENT_WRITES} messages are being split and {@value
 * #MAX_CONCURRENT_READS} reassembled, each of at most {@link TopicOperations#MAX_MESSAGE_BYTES}.
 */
public final class MessageChunks {

  /** The item limit of a chunk ledger. The byte limit normally applies first. */
  public static final int MAX_RETAINED_CHUNKS = 1_000_000;

  private static final int MAX_CONCURRENT_WRITES = 8;
  private static final int MAX_CONCURRENT_READS = 2;
  private static final int NAME_PREFIX = 0xFF;

  private final Ledgers ledgers;
  private final Duration timeout;
  private final Queue<Reading> waiting = new ArrayDeque<>();
  private final Map<ReadKey, Reading> readings = new LinkedHashMap<>();
  private int publishing;
  private int reading;

  private record ReadKey(Id ledger, ChunkManifest manifest) {}

  public MessageChunks(Ledgers ledgers, Duration timeout) {
    this.ledgers = ledgers;
    this.timeout = timeout;
  }

  public static Id ledger(String topic) {
    byte[] name = topic.getBytes(StandardCharsets.UTF_8);
    return Id.hash(ByteBuffer.allocate(name.length + 1).put((byte) NAME_PREFIX).put(name).array());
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
      done.accept(
          Result.failed(
              Failure.Kind.OVERLOADED,
              publishing
                  + " large messages are already being published by this node; retry later"));
      return;
    }
    publishing++;
    Consumer<Result<Ledgers.Appended>> ended =
        result -> {
          publishing--;
          done.accept(result);
        };
    appendFrom(
        topic,
        message,
        List.of(),
        there -> {
          if (there instanceof Result.Ok<List<Long>> ok) {
            Bytes manifest =
                new ChunkManifest(message.size(), ChunkManifest.checksumOf(message), ok.value())
                    .encode();
            ledgers.append(Id.ofKey(topic), once, manifest, timeout, ended);
          } else {
            ended.accept(notPublished(((Result.Failed<List<Long>>) there).failure()));
          }
        });
  }

  private void appendFrom(
      String topic, Bytes message, List<Long> there, Consumer<Result<List<Long>>> done) {
    if (there.size() == ChunkManifest.count(message.size())) {
      done.accept(Result.ok(there));
      return;
    }
    ledgers.append(
        ledger(topic),
        ChunkManifest.chunk(message, there.size()),
        timeout,
        appended ->
            appended.proceed(
                done,
                chunk -> {
                  List<Long> more = new ArrayList<>(there);
                  more.add(chunk.sequence());
                  appendFrom(topic, message, more, done);
                }));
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
   * Reassembles a message. Concurrent requests for the same message share one read.
   *
   * @param done receives the message, or empty if a chunk is no longer retained
   */
  public void read(String topic, ChunkManifest manifest, Consumer<Result<Optional<Bytes>>> done) {
    ReadKey key = new ReadKey(ledger(topic), manifest);
    Reading known = readings.get(key);
    if (known != null) {
      known.readers.add(done);
      return;
    }
    Reading begun = new Reading(key);
    begun.readers.add(done);
    readings.put(key, begun);
    waiting.add(begun);
    next();
  }

  private void next() {
    while (reading < MAX_CONCURRENT_READS && !waiting.isEmpty()) {
      reading++;
      waiting.remove().readOn();
    }
  }

  private final class Reading {
    private final ReadKey key;
    private final List<Consumer<Result<Optional<Bytes>>>> readers = new ArrayList<>();
    private ByteBuffer message = ByteBuffer.allocate(0);
    private int chunks;

    private Reading(ReadKey key) {
      this.key = key;
    }

    private void readOn() {
      if (chunks == 0) {
        message = ByteBuffer.allocate(key.manifest().size());
      }
      long chunk = key.manifest().chunks().get(chunks);
      ledgers.read(key.ledger(), chunk - 1, timeout, page -> read(chunk, page));
    }

    private void read(long chunk, Result<Ledgers.Page> result) {
      if (result instanceof Result.Failed<Ledgers.Page> failed) {
        end(Result.failed(failed.failure()));
        return;
      }
      List<Ledgers.Item> items = ((Result.Ok<Ledgers.Page>) result).value().items();
      boolean isKept =
          !items.isEmpty()
              && items.get(0).sequence() == chunk
              && items.get(0).payload().size() == key.manifest().chunkBytes(chunks);
      if (!isKept) {
        end(Result.ok(Optional.empty()));
        return;
      }
      message.put(items.get(0).payload().array());
      chunks++;
      if (chunks < key.manifest().chunks().size()) {
        readOn();
      } else {
        Bytes whole = Bytes.of(message.array());
        boolean isSame = ChunkManifest.checksumOf(whole) == key.manifest().checksum();
        end(Result.ok(isSame ? Optional.of(whole) : Optional.empty()));
      }
    }

    private void end(Result<Optional<Bytes>> result) {
      reading--;
      readings.remove(key);
      readers.forEach(reader -> reader.accept(result));
      next();
    }
  }

  public void checkInvariants() {
    if (publishing > MAX_CONCURRENT_WRITES
        || reading > MAX_CONCURRENT_READS
        || waiting.size() > readings.size()) {
      throw new IllegalStateException(
          "the number of large messages being transferred in chunks is out of bounds: "
              + publishing
              + " are being written and "
              + reading
              + " are being read");
    }
  }
}
