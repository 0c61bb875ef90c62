package io.kringle.replication.watches;

import io.kringle.common.Bytes;
import io.kringle.common.Ranges;
import io.kringle.replication.KeyScan;
import io.kringle.replication.WatchEvent;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.FieldRanges;
import io.kringle.replication.records.RecordPermissions;
import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Schema;
import io.kringle.spi.MediaType;
import java.util.List;
import java.util.Optional;

/** A request for the changes of watched keys, or its reply; see ADR 7. */
public sealed interface WatchMessage extends ClientMessage {
  /**
   * Polls the leader of {@code at} for the changes from {@code at} to {@code to}, within its arc.
   *
   * @param text a key if {@code exact}, otherwise a prefix
   * @param values whether to include values
   * @param after the exclusive lower log index; 0: all records; or {@link #FROM_NOW}
   * @param target the inclusive upper log index; 0: the applied index
   * @param hold whether to wait for a change if there is none
   * @param fromKey the key at which the first state of a prefix continues; it is sent in key order
   * @param lagMillis if positive, the watcher has all changes that are older than this when the
   *     request is answered, even those after the index {@code after}. With {@link #FROM_NOW}, it
   *     needs the later ones, or else a reset.
   * @param prefersReset whether a reset is to replace a scan of the arc
   */
  record WatchRequest(
      Id at,
      Id to,
      String text,
      boolean exact,
      boolean values,
      long after,
      long target,
      boolean hold,
      String fromKey,
      long lagMillis,
      @Added boolean prefersReset)
      implements WatchMessage {
    public WatchRequest {
      FieldRanges.require(FieldRanges.validatePrefix(text));
      FieldRanges.require(FieldRanges.validateStart(fromKey));
      Ranges.atLeast("an index", FROM_NOW, after);
      Ranges.notNegative("an index", target);
      Ranges.millis("lagMillis", lagMillis);
    }

    /** Creates a request that accepts a scan. */
    public WatchRequest(
        Id at,
        Id to,
        String text,
        boolean exact,
        boolean values,
        long after,
        long target,
        boolean hold,
        String fromKey,
        long lagMillis) {
      this(at, to, text, exact, values, after, target, hold, fromKey, lagMillis, false);
    }

    /** The value of {@code after} that requests only future changes. */
    public static final long FROM_NOW = -1;

    /** An index below that of every change, since a log begins with an entry of its leader. */
    public static final long LOG_START = 1;

    /** Returns the requested ids within {@code range}, which must contain {@link #at}. */
    public Arc within(Arc range) {
      Id whole = to.minus(at);
      Id here = range.to().minus(at);
      boolean isHere =
          whole.equals(Id.ZERO) || (!here.equals(Id.ZERO) && here.compareTo(whole) < 0);
      return new Arc(at, isHere ? range.to() : to);
    }

    /** Returns a copy that asks for the changes after another log index. */
    public WatchRequest startingAfter(long index) {
      return new WatchRequest(
          at, to, text, exact, values, index, target, hold, fromKey, lagMillis, prefersReset);
    }

    /** Returns a copy that equals the polls of other watchers who have come equally far. */
    WatchRequest withoutLag() {
      return new WatchRequest(
          at, to, text, exact, values, after, target, hold, fromKey, 0, prefersReset);
    }

    /** Whether the watcher only needs to know which versions may be outdated. */
    public boolean isInvalidation() {
      return !exact && !values;
    }

    public boolean matches(String key) {
      return exact ? key.equals(text) : KeyScan.matches(text, key);
    }

    @Override
    public boolean isLongPoll() {
      return true;
    }
  }

  /**
   * Reports the changes from the requested id up to {@code end}.
   *
   * @param end the id at which the watcher continues; it depends on no key outside the prefix
   * @param arcEnd the end of the ids that this leader can report on
   * @param upTo the log index up to which changes are included
   * @param all whether it includes everything that was committed before the request arrived
   * @param reset whether deletions may be missing; the reply is then empty, and the watch restarts
   * @param nextKey if present, the reply covers only the keys below it, for all ids up to {@code
   *     arcEnd}
   */
  record WatchReply(
      Id end,
      Id arcEnd,
      long upTo,
      boolean all,
      boolean reset,
      List<Change> changes,
      Optional<String> nextKey)
      implements WatchMessage, Reply {
    public WatchReply {
      Ranges.notNegative("an index", upTo);
      changes = List.copyOf(changes);
      FieldRanges.require(nextKey.flatMap(FieldRanges::validateStart));
    }
  }

  /**
   * A changed record; value and content type are also empty if they were not requested.
   *
   * @param index the log index of the change; 0 if unknown
   */
  record Change(
      String key,
      long version,
      boolean present,
      Optional<Bytes> value,
      Optional<String> contentType,
      @Added long index)
      implements Message {
    public Change {
      Ranges.notNegative("a version", version);
      Ranges.notNegative("an index", index);
      MediaType.check(contentType);
    }

    /** Estimates the heap that it takes while it waits for a listener. */
    long heapBytes() {
      return 128L + key.length() + valueBytes();
    }

    WatchEvent asEvent(long reportedVersion) {
      return new WatchEvent.Changed(key, reportedVersion, present, value, contentType);
    }

    int valueBytes() {
      return value.map(Bytes::size).orElse(0);
    }
  }

  /** Registers the type numbers of these messages, and what a client needs to send them. */
  static void register(Schema schema) {
    schema
        .addCarried(162, WatchRequest.class)
        .addCarried(163, WatchReply.class)
        .addCarried(164, Change.class);
    schema.allowFromClients(WatchRequest.class, watch -> RecordPermissions.read(watch.text()));
  }
}
