package io.kringle.leases.protocol;

import io.kringle.common.FairShare;
import io.kringle.common.Invariant;
import io.kringle.common.Result;
import io.kringle.leases.messages.LeaseItem;
import io.kringle.leases.messages.LeaseItem.PoolResource;
import io.kringle.leases.messages.LeaseItem.Silence;
import io.kringle.leases.messages.LeaseItem.StoredLease;
import io.kringle.leases.messages.LeaseItem.TokenCounter;
import io.kringle.leases.messages.LeaseItem.Withdrawn;
import io.kringle.leases.messages.LeaseMessage.Kind;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.CollectionView;
import io.kringle.replication.service.TokenCharges;
import io.kringle.ring.Message;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases and waiters of one shard in its leader's memory, with indexes. Edits are visible
 * at once, and must be committed in the same step.
 */
final class LeaseTable {

  /** The maximum number of leases, waiters and pool resources in a shard. */
  static final int MAX_ITEMS = 32_768;

  /** The assumed heap of an item's entries in the indexes. */
  private static final int INDEX_BYTES = 512;

  /** A lease pays in advance for the silence that may be recorded for it. */
  private static final int SILENCE_BYTES = 256;

  private final CollectionView view;
  private final TokenCharges tokens;
  private final long base;
  private final FairShare shares = FairShare.ofStored(MAX_ITEMS, Long.MAX_VALUE);
  private final Map<String, LeaseItem> items = new HashMap<>();

  /** The value of each edited key before the uncommitted edits. */
  private final Map<String, Optional<LeaseItem>> undo = new LinkedHashMap<>();

  private final Map<Long, StoredLease> byToken = new LinkedHashMap<>();
  private final Map<Long, StoredLease> byRequest = new HashMap<>();
  private final Map<Long, Integer> leasesPerSession = new LinkedHashMap<>();
  private final Map<Long, Silence> silences = new HashMap<>();
  private final Map<Kind, NavigableMap<String, LeaseLine>> lines = new EnumMap<>(Kind.class);
  private TokenCounter counter = TokenCounter.INITIAL;
  private long heapBytes;

  /** Loads the items. If the arc was recovered since they were written, a new epoch starts. */
  LeaseTable(CollectionView view, TokenCharges tokens, LeaderTerm term) {
    this.tokens = tokens;
    this.view = view;
    this.base = term.base();
    view.all(LeaseItem.class, LeaseItem.PREFIX).forEach(found -> index(found.item()));
    // Every leader derives the same epoch, so it can wait for the next write of the counter.
    index(counter.in(term));
  }

  TokenCounter counter() {
    return counter;
  }

  Withdrawn withdrawn() {
    return items.get(Withdrawn.NONE.key()) instanceof Withdrawn stored ? stored : Withdrawn.NONE;
  }

  Collection<StoredLease> leases() {
    return byToken.values();
  }

  Optional<StoredLease> lease(long token) {
    return Optional.ofNullable(byToken.get(token));
  }

  Optional<StoredLease> leaseWithId(long id) {
    return Optional.ofNullable(byRequest.get(id));
  }

  /** Returns the sessions that have leases. */
  Set<Long> sessions() {
    return leasesPerSession.keySet();
  }

  Collection<Silence> silences() {
    return silences.values();
  }

  Optional<Silence> silence(long subject) {
    return Optional.ofNullable(silences.get(subject));
  }

  NavigableMap<String, LeaseLine> lines(Kind kind) {
    return lines.computeIfAbsent(kind, none -> new TreeMap<>());
  }

  /** Returns the line of a name; an empty one if it is not in use. */
  LeaseLine line(String name, Kind kind) {
    LeaseLine line = lines(kind).get(name);
    return line == null ? new LeaseLine(name, kind) : line;
  }

  LeaseLine line(StoredLease lease) {
    return line(lease.request().name(), lease.request().kind());
  }

  /** Returns whether a lease can be renewed: it is neither revoked nor of an earlier epoch. */
  boolean isRenewable(StoredLease lease) {
    return !lease.isRevoked() && lease.token() > base && counter.isCurrent(lease.token());
  }

  long heapBytes() {
    return heapBytes;
  }

  /** Counts an item that is added (1) or removed (-1). */
  private void count(@Nullable LeaseItem item, int sign) {
    if (item == null || item instanceof Silence) {
      return;
    }
    long bytes = INDEX_BYTES + view.bytesOf(item);
    if (item instanceof StoredLease lease) {
      bytes += SILENCE_BYTES;
      charge(lease.chargedTo(), sign, bytes);
    } else if (item instanceof PoolResource member) {
      charge(member.chargedTo(), sign, bytes);
    }
    heapBytes += sign * bytes;
  }

  private void charge(String token, int sign, long bytes) {
    shares.add(token, sign, 0);
    tokens.charge(token, sign * bytes);
  }

  /** Returns whether the caller may add a lease, a waiter or a resource to this shard. */
  boolean hasRoom() {
    return shares.admits(tokens.caller());
  }

  /** Returns the number of keys with uncommitted edits. */
  int edits() {
    return undo.size();
  }

  void put(LeaseItem item) {
    clear(item.key());
    index(item);
  }

  void remove(LeaseItem item) {
    clear(item.key());
    if (item instanceof StoredLease lease) {
      silence(lease.request().id()).ifPresent(this::remove);
      if (!sessions().contains(lease.session())) {
        silence(lease.session()).ifPresent(this::remove);
      }
    }
  }

  private void clear(String key) {
    undo.putIfAbsent(key, Optional.ofNullable(items.get(key)));
    unindex(key);
  }

  /** Proposes the edits as one change with a response. If that is rejected, rolls them back. */
  <R extends Message> Result<R> commit(
      R response, boolean addsData, Consumer<CollectionView.WriteBatch> others) {
    if (undo.isEmpty()) {
      return Result.ok(response);
    }
    CollectionView.WriteBatch batch = view.batch();
    others.accept(batch);
    for (String key : undo.keySet()) {
      Optional.ofNullable(items.get(key))
          .ifPresentOrElse(item -> batch.put(key, item), () -> batch.remove(key));
    }
    if (addsData) {
      batch.markAddsData();
    }
    Result<R> result = view.change(batch, response);
    if (!result.isOk()) {
      rollBack();
    }
    undo.clear();
    return result;
  }

  private void rollBack() {
    undo.keySet().forEach(this::unindex);
    undo.values().forEach(before -> before.ifPresent(this::index));
  }

  /** Runs an action once everything proposed so far is committed; never if the term ends first. */
  void whenCommitted(Runnable action) {
    view.whenCommitted(action);
  }

  private void index(LeaseItem item) {
    count(items.put(item.key(), item), -1);
    count(item, 1);
    if (item instanceof StoredLease lease) {
      byToken.put(lease.token(), lease);
      byRequest.put(lease.request().id(), lease);
      leasesPerSession.merge(lease.session(), 1, Integer::sum);
      retain(line(lease)).add(lease);
    } else if (item instanceof PoolResource member) {
      retain(line(member.pool(), Kind.POOL)).add(member.resource());
    } else if (item instanceof Silence silence) {
      silences.put(silence.subject(), silence);
    } else if (item instanceof TokenCounter next) {
      counter = next;
    }
  }

  private void unindex(String key) {
    LeaseItem item = items.remove(key);
    count(item, -1);
    if (item instanceof StoredLease lease) {
      byToken.remove(lease.token());
      byRequest.remove(lease.request().id());
      leasesPerSession.computeIfPresent(lease.session(), (id, n) -> n == 1 ? null : n - 1);
      LeaseLine line = line(lease);
      line.remove(lease);
      dropIfUnused(line);
    } else if (item instanceof PoolResource member) {
      LeaseLine line = line(member.pool(), Kind.POOL);
      line.remove(member.resource());
      dropIfUnused(line);
    } else if (item instanceof Silence silence) {
      silences.remove(silence.subject());
    }
  }

  private LeaseLine retain(LeaseLine line) {
    lines(line.kind).put(line.name, line);
    return line;
  }

  private void dropIfUnused(LeaseLine line) {
    if (line.isUnused()) {
      lines(line.kind).remove(line.name);
    }
  }

  void checkInvariants() {
    Invariant.holds(
        undo.isEmpty(), "a change to the lease table was neither committed nor rolled back");
    for (long subject : silences.keySet()) {
      Invariant.holds(
          sessions().contains(subject) || byRequest.containsKey(subject),
          "a silence has no leases");
    }
    for (StoredLease lease : leases()) {
      Invariant.holds(
          lease.token() <= counter.last(),
          "a lease's fencing token is higher than the last token issued");
    }
    lines.values().forEach(ofKind -> ofKind.values().forEach(LeaseLine::checkInvariants));
  }
}
