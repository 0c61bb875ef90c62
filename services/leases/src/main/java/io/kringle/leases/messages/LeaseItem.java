package io.kringle.leases.messages;

import io.kringle.Names;
import io.kringle.RingClient;
import io.kringle.common.Ranges;
import io.kringle.common.access.Grant;
import io.kringle.replication.LeaderTerm;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.UnknownFields;
import io.kringle.spi.RestorePlan;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The kinds of data that the lease service stores, such as a lease or a waiter. Times are
 * milliseconds on the arc's clock.
 */
public sealed interface LeaseItem extends Message {

  /** The start of every key. */
  String PREFIX = "l";

  /** Returns the key of the item in its collection. */
  String key();

  /**
   * Returns what a restore makes of an item. A holder in the original ring may have renewed until
   * just now, so its lease stays for one more time to live, in which it cannot be renewed.
   */
  static Optional<Message> restored(Message item) {
    return switch (item) {
      case StoredLease lease -> lease.isHeld() ? Optional.of(lease.revoked()) : Optional.empty();
      case Silence _, Withdrawn _ -> Optional.empty();
      default -> Optional.of(item);
    };
  }

  /**
   * A lease, or a waiter until it is granted.
   *
   * @param token the position in line and the fencing token; never reused
   * @param credential that of a client, as the leader that received the request has verified it
   * @param chargedTo the {@linkplain Grant#label label} of the access token that has asked for it
   * @param resource what was granted; empty while waiting
   * @param isRepeated whether a second request with its idempotency key has taken it over. The
   *     holder may then have learned of it through another node than the one that withdraws it
   */
  record StoredLease(
      long token,
      LeaseMessage.Acquire request,
      Optional<RingClient.Credential> credential,
      String chargedTo,
      Optional<String> resource,
      long grantedAt,
      boolean isRevoked,
      @Added boolean isRepeated,
      UnknownFields unknown)
      implements LeaseItem {
    public StoredLease {
      Ranges.notNegative("token", token);
      Grant.checkLabel(chargedTo);
      resource.ifPresent(name -> Ranges.length("the resource", name, Names.MAX_BYTES));
    }

    @Override
    public String key() {
      return PREFIX + "t" + Long.toHexString(token);
    }

    public long session() {
      return request.session();
    }

    public Peer node() {
      return request.node();
    }

    /** Describes the node if it is a client, whether or not it has described itself. */
    public Optional<VerifiedClient> client() {
      ClientProfile profile = request.profile().orElse(ClientProfile.UNKNOWN);
      return Optional.of(node())
          .filter(Peer::isClient)
          .map(client -> new VerifiedClient(client.id(), profile, credential));
    }

    /** Returns whether a member, or else this client, may renew and withdraw the lease. */
    public boolean isOpenTo(Optional<Id> client) {
      return client.isEmpty() || client.get().equals(node().id());
    }

    public boolean isHeld() {
      return resource.isPresent();
    }

    public StoredLease granted(String what, long time) {
      return new StoredLease(
          token,
          request,
          credential,
          chargedTo,
          Optional.of(what),
          time,
          isRevoked,
          isRepeated,
          unknown);
    }

    public StoredLease revoked() {
      return new StoredLease(
          token, request, credential, chargedTo, resource, grantedAt, true, isRepeated, unknown);
    }

    public StoredLease repeatedBy(LeaseMessage.Acquire next) {
      return new StoredLease(
          token, next, credential, chargedTo, resource, grantedAt, isRevoked, true, unknown);
    }
  }

  /** Makes a resource a member of a pool. */
  record PoolResource(String pool, String resource, String chargedTo) implements LeaseItem {
    public PoolResource {
      Grant.checkLabel(chargedTo);
      LeaseFields.name("pool", pool);
      LeaseFields.name("resource", resource);
    }

    @Override
    public String key() {
      return PREFIX + "r" + Id.ofKey(pool.length() + ":" + pool + resource);
    }
  }

  /**
   * States that no leader has confirmed a renewal of some leases that it received after {@code
   * since}. A new leader therefore need not restart their time to live.
   *
   * @param subject a session, for all its leases; or the id of one lease
   * @param term the Raft term of the writer, which tells silences with equal times apart
   */
  record Silence(long subject, long since, long term) implements LeaseItem {

    @Override
    public String key() {
      return PREFIX + "s" + Long.toHexString(subject);
    }
  }

  /**
   * The latest requests that were withdrawn before they were answered. Such a request may arrive
   * after its withdrawal, and then has no receipt that would stop it.
   *
   * @param ids oldest first
   */
  record Withdrawn(List<Long> ids) implements LeaseItem {

    /** The value in a shard that has no such item. */
    public static final Withdrawn NONE = new Withdrawn(List.of());

    private static final int MAX_IDS = 1_024;

    public Withdrawn {
      ids = Ranges.atMost("ids", MAX_IDS, ids);
    }

    @Override
    public String key() {
      return PREFIX + "w";
    }

    /** Adds ids, and drops the oldest beyond the limit. */
    public Withdrawn plus(List<Long> more) {
      List<Long> all = Stream.concat(ids.stream(), more.stream()).distinct().toList();
      return new Withdrawn(all.subList(Math.max(0, all.size() - MAX_IDS), all.size()));
    }
  }

  /**
   * The source of a shard's tokens, which outlives its leases. A token is an epoch followed by a
   * count. Whatever may have lost leases, such as a recovery or a restore from a backup, must
   * {@linkplain #in skip the tokens that they may have had}.
   *
   * @param last the last token that was issued, or the start of the epoch
   * @param recoveries the number of recoveries of the arc that {@code last} accounts for
   * @param isRecovering whether nothing may be granted yet, because lost leases may still be valid
   * @param since when that began, on the collection's clock; 0 until a leader has noted it
   */
  record TokenCounter(
      long last, int recoveries, boolean isRecovering, long since, UnknownFields unknown)
      implements LeaseItem {

    /** The counter of an unused shard. */
    public static final TokenCounter INITIAL = new TokenCounter(0, 0, false, 0, UnknownFields.NONE);

    /** Keeps tokens below 2^53, which every JSON parser reads exactly, for 2 047 epochs. */
    private static final int COUNT_BITS = RestorePlan.TOKEN_COUNT_BITS;

    public TokenCounter {
      Ranges.notNegative("last", last);
      Ranges.count("recoveries", recoveries);
      Ranges.notNegative("since", since);
    }

    @Override
    public String key() {
      return PREFIX + "c";
    }

    public TokenCounter next() {
      return new TokenCounter(last + 1, recoveries, isRecovering, since, unknown);
    }

    /** Returns the counter after the restore and the recoveries that it has not seen yet. */
    public TokenCounter in(LeaderTerm term) {
      int restored = term.restored().recoveries();
      if (recoveries < restored) {
        long base = term.restored().version();
        // After a recovery, the tokens of the original ring may be ahead of the clock.
        long first =
            last < base ? base : nextEpoch(recoveries + 2).last + base % (1L << COUNT_BITS);
        return new TokenCounter(first, restored, true, 0, unknown).in(term);
      }
      if (last < term.base()) {
        return new TokenCounter(term.base(), term.recoveries(), true, 0, unknown);
      }
      return recoveries == term.recoveries() ? this : nextEpoch(term.recoveries());
    }

    /**
     * Returns the counter of a shard that has lost its leases, and perhaps its counter. In a
     * restored ring it follows the clock, or the next restore would start below its tokens.
     */
    public static TokenCounter afterLoss(
        Optional<TokenCounter> stored, LeaderTerm term, Instant now) {
      OptionalLong timed = RestorePlan.afterLoss(stored.orElse(INITIAL).in(term).last, now);
      int recoveries = term.recoveries();
      return timed.isPresent()
          ? new TokenCounter(timed.getAsLong(), recoveries, true, 0, UnknownFields.NONE)
          : stored.orElseGet(() -> INITIAL.nextEpoch(recoveries)).nextEpoch(recoveries);
    }

    /** Skips one epoch per new recovery, as the start of an earlier epoch may have been lost. */
    public TokenCounter nextEpoch(int arcRecoveries) {
      long epoch = (last >> COUNT_BITS) + Math.max(1, arcRecoveries - recoveries);
      return new TokenCounter(epoch << COUNT_BITS, arcRecoveries, true, 0, unknown);
    }

    public TokenCounter recoveringSince(long time) {
      return new TokenCounter(last, recoveries, true, time, unknown);
    }

    public TokenCounter recovered() {
      return new TokenCounter(last, recoveries, false, 0, unknown);
    }

    /** Returns whether a token belongs to the current epoch. */
    public boolean isCurrent(long token) {
      return token >> COUNT_BITS == last >> COUNT_BITS;
    }
  }

  /**
   * States that the lease of a request with an idempotency key was released. Its key lies outside
   * {@link #PREFIX}, so the leader does not keep it in memory.
   *
   * @param expires when the leader may forget it
   * @param fingerprint that of the request's key
   */
  record Released(long expires, @Added long fingerprint) implements Message {}
}
