package io.kringle.replication.messages;

import io.kringle.ring.Added;
import io.kringle.ring.Arc;
import io.kringle.ring.Bytes;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.spi.MediaType;
import java.util.List;
import java.util.Optional;

/** What has changed on a part of the circle; see ADR 7. */
public sealed interface WatchMessage extends ClientMessage {
  /**
   * What has changed on a part of the circle? See ADR 7.
   *
   * @param at from here, clockwise; the leader of this id is asked
   * @param to up to here, and not beyond the end of the leader's arc
   * @param text a key, or the beginning of keys
   * @param exact whether it is a key
   * @param values whether values are wanted
   * @param after changes by later entries of the log; 0: everything there is; {@link #FROM_NOW}
   * @param target and by none after this one; 0: by all that are applied
   * @param hold whether to wait for a change if there is none
   */
  record WatchRequest(
      Id at,
      Id to,
      String text,
      boolean exact,
      boolean values,
      long after,
      long target,
      boolean hold)
      implements WatchMessage {
    public WatchRequest {
      FieldRanges.require(FieldRanges.validatePrefix(text));
      FieldRanges.atLeast(FROM_NOW, "an index", after);
      FieldRanges.notNegative("an index", target);
    }

    /** In place of an index: only what changes from now on. */
    public static final long FROM_NOW = -1;

    /** As much of what is asked about as lies on {@code range}, on which {@link #at} does. */
    public Arc within(Arc range) {
      Id whole = to.minus(at);
      Id here = range.to().minus(at);
      boolean isHere =
          whole.equals(Id.ZERO) || (!here.equals(Id.ZERO) && here.compareTo(whole) < 0);
      return new Arc(at, isHere ? range.to() : to);
    }

    public boolean matches(String key) {
      return exact ? key.equals(text) : key.startsWith(text);
    }
  }

  /**
   * What has changed.
   *
   * @param end from where it was asked up to here it is told
   * @param arcEnd up to where it could be told by further questions to the same leader
   * @param upTo changes by entries up to this one
   * @param all whether nothing more was decided about this part before the question came
   * @param reset deletions may be missing: nothing is told, and the question is to be asked anew
   */
  record WatchReply(Id end, Id arcEnd, long upTo, boolean all, boolean reset, List<Change> changes)
      implements WatchMessage, Reply {
    public WatchReply {
      FieldRanges.notNegative("an index", upTo);
      changes = List.copyOf(changes);
    }
  }

  /**
   * A record that has changed.
   *
   * @param value empty also where it was not asked for
   * @param contentType of that value
   */
  record Change(
      String key,
      long version,
      boolean present,
      Optional<Bytes> value,
      @Added Optional<String> contentType)
      implements Message {
    public Change {
      FieldRanges.notNegative("a version", version);
      MediaType.check(contentType);
    }
  }
}
