package io.kringle.blobs.protocol;

import io.kringle.blobs.messages.BlobId;
import io.kringle.blobs.messages.BlobMessage.Notice;
import io.kringle.ring.Event;
import io.kringle.ring.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which of this node's copies in one shard are deleted. A copy of a blob about which the
 * catalog knows nothing is <i>unlisted</i>, and is kept: the catalog may have lost its entry, or
 * await a restore.
 */
final class BlobRetention {
  /** Counted in the uptime of this node, so that neither a restart nor its clock can shorten it. */
  static final Duration GRACE = Duration.ofDays(7);

  private final World world;

  /** When each unlisted copy was found. */
  private final Map<BlobId, Long> unlistedSince = new TreeMap<>();

  /**
   * The copies that are not just the by-product of a running put: those that this node had when it
   * started, and those of visible blobs.
   */
  private final Set<BlobId> established = new HashSet<>();

  private boolean hasListed;

  /** What to do with a copy. */
  enum Action {
    NONE,
    /** Marks it as durable, so that it is not evicted. */
    PROTECT,
    RELEASE,
    DELETE
  }

  BlobRetention(World world) {
    this.world = world;
  }

  /** Takes note of all copies that the node has now. */
  void listed(Set<BlobId> ids) {
    if (!hasListed) {
      established.addAll(ids);
      hasListed = true;
    }
    established.retainAll(ids);
    unlistedSince.keySet().retainAll(ids);
  }

  /** Returns the consequence of what the catalog has said about a reported copy. */
  Action decide(LocalCopy copy, Optional<Notice.Kind> notice) {
    BlobId id = copy.manifest().id();
    if (notice.isEmpty()) {
      return listed(id, Action.NONE);
    }
    boolean isKept = copy.isDurable() || copy.isPinned();
    boolean isEstablished = established.contains(id);
    return switch (notice.get()) {
      case RELEASED -> listed(id, Action.RELEASE);
      case DELETED -> delete(id);
      case PUT_RUNNING -> Action.NONE;
      case PUT_FAILED -> isKept && isEstablished ? keep(copy) : delete(id);
      case UNLISTED -> {
        if (copy.isDurable() && !copy.isPinned() && !isEstablished && !copy.isComplete()) {
          // No put has counted on it, even if a new leader cannot tell that the put has failed.
          yield delete(id);
        }
        yield isKept || (isEstablished && copy.isComplete()) ? keep(copy) : Action.NONE;
      }
    };
  }

  private Action listed(BlobId id, Action action) {
    established.add(id);
    unlistedSince.remove(id);
    return action;
  }

  private Action delete(BlobId id) {
    established.remove(id);
    unlistedSince.remove(id);
    return Action.DELETE;
  }

  private Action keep(LocalCopy copy) {
    BlobId id = copy.manifest().id();
    established.add(id);
    Long since = unlistedSince.putIfAbsent(id, world.now());
    if (since == null) {
      world.report(Event.of("blob-unlisted").with("blob", id).with("pinned", copy.isPinned()));
    } else if (!copy.isPinned() && world.now() - since > GRACE.toNanos()) {
      world.report(Event.of("blob-expired").with("blob", id));
      return delete(id);
    }
    return copy.isComplete() && !copy.isDurable() ? Action.PROTECT : Action.NONE;
  }

  boolean isUnlisted(BlobId id) {
    return unlistedSince.containsKey(id);
  }

  /** Returns the ids of the unlisted copies, for reading. */
  Set<BlobId> unlisted() {
    return unlistedSince.keySet();
  }
}
