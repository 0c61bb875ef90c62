package io.kringle.leases.messages;

import io.kringle.KringleLeases;
import io.kringle.KringleSingletons;
import io.kringle.common.Ranges;
import io.kringle.common.RequestKey;
import io.kringle.replication.LenientRequest;
import io.kringle.replication.service.ChargedRequest;
import io.kringle.replication.service.ClientProfile;
import io.kringle.replication.service.LeaderRequest;
import io.kringle.replication.service.VerifiedClient;
import io.kringle.ring.Added;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import java.util.List;
import java.util.Optional;

/** A message between a node that uses leases and the leader that grants them. */
public sealed interface LeaseMessage extends Message {

  /**
   * Acquires a lease, or waits for it.
   *
   * @param id identifies the lease until its token is known
   * @param session shared by the leases that one node renews; a detached lease has its own id
   * @param mayWait whether to join the line if nothing is free
   * @param node receives the {@link Granted}
   * @param profile present if that node is a client
   * @param bid present if the name is that of a singleton
   */
  record Acquire(
      long id,
      long session,
      String name,
      boolean isPool,
      long ttlMillis,
      boolean mayWait,
      String holder,
      Peer node,
      Optional<ClientProfile> profile,
      Optional<Bid> bid,
      @Added Optional<RequestKey> key)
      implements LeaseMessage, LeaderRequest<AcquireResponse>, ChargedRequest {

    public Acquire {
      LeaseFields.name("name", name);
      LeaseFields.name("holder", holder);
      LeaseFields.ttl(ttlMillis);
    }

    /** Creates a request without an idempotency key. */
    public Acquire(
        long id,
        long session,
        String name,
        boolean isPool,
        long ttlMillis,
        boolean mayWait,
        String holder,
        Peer node,
        Optional<ClientProfile> profile,
        Optional<Bid> bid) {
      this(
          id,
          session,
          name,
          isPool,
          ttlMillis,
          mayWait,
          holder,
          node,
          profile,
          bid,
          Optional.empty());
    }

    public boolean isDetached() {
      return session == id;
    }

    public Kind kind() {
      return bid.isPresent() ? Kind.SINGLETON : isPool ? Kind.POOL : Kind.LEASE;
    }

    @Override
    public String target() {
      return (isPool ? "pools/" : "leases/") + name;
    }
  }

  /** The kinds of names, each with a name space of its own. */
  enum Kind {
    LEASE,
    POOL,
    SINGLETON
  }

  /**
   * A node's offer to run one more instance of a singleton.
   *
   * @param count the waiter is granted only a slot whose index is less than this
   * @param running the number of instances on the node
   * @param isReady if false, the waiter is never granted, and only keeps the singleton listed
   */
  record Bid(int count, int running, boolean isReady) {

    public Bid {
      Ranges.within("count", count, 1, KringleSingletons.MAX_COUNT);
      Ranges.within("running", running, 0, count);
    }
  }

  /** The response to {@link Acquire}. */
  sealed interface AcquireResponse extends Message {}

  /**
   * Confirms a lease or a waiter, and counts as a renewal.
   *
   * @param resource empty for a waiter
   * @param arc the number of the shard's arc
   */
  record Queued(long token, Optional<String> resource, long ttlMillis, long arc)
      implements LeaseMessage, AcquireResponse {

    public Queued {
      LeaseFields.ttl(ttlMillis);
    }
  }

  /** Reports that nothing is free, and that no waiter was added. */
  record Taken() implements LeaseMessage, AcquireResponse {}

  /** Tells a waiter that its lease is granted. Sent directly and once; renewals repeat it. */
  record Granted(long id, long token, String resource) implements LeaseMessage {}

  /**
   * Renews leases in all listed shards that share the addressed shard's arc.
   *
   * @param client the sender if it is a client, which renews only the leases that it has acquired
   * @param maxAgeMillis the sender counts the validity from this long before the request
   */
  record Renew(Optional<Id> client, List<ShardTokens> shards, long maxAgeMillis)
      implements LeaseMessage, LeaderRequest<Renewed>, LenientRequest {

    public Renew {
      Ranges.millis("maxAgeMillis", maxAgeMillis);
      shards = Ranges.atMost("shards", LeaseFields.SHARDS, shards);
    }
  }

  /** The tokens that a node renews in one shard. */
  record ShardTokens(int shard, List<Long> held, List<Long> waiting) {

    public ShardTokens {
      LeaseFields.shard(shard);
      held = List.copyOf(held);
      waiting = List.copyOf(waiting);
    }
  }

  /** Answers {@link Renew}. Shards that are not listed are on other arcs, and were not renewed. */
  record Renewed(long arc, List<ShardRenewal> shards) implements LeaseMessage {

    public Renewed {
      shards = Ranges.atMost("shards", LeaseFields.SHARDS, shards);
    }
  }

  /** Confirms all of a shard's {@link ShardTokens} except the {@code lost} tokens. */
  record ShardRenewal(int shard, List<Long> lost, List<Granted> granted) {

    public ShardRenewal {
      LeaseFields.shard(shard);
      lost = List.copyOf(lost);
      granted = List.copyOf(granted);
    }
  }

  /**
   * Removes the leases and waiters of these {@link Acquire} requests.
   *
   * @param client the sender if it is a client, which withdraws only its own requests
   * @param isInDoubt whether one of the requests is unanswered, and so may still arrive
   */
  record Withdraw(Optional<Id> client, List<Long> ids, boolean isInDoubt)
      implements LeaseMessage, LeaderRequest<Applied> {

    /** Bounds the size of the resulting change. */
    public static final int MAX_IDS = 128;

    public Withdraw {
      ids = Ranges.atMost("ids", MAX_IDS, ids);
    }
  }

  /** Renews a detached lease. */
  record RenewDetached(String name, long token) implements LeaseMessage, LeaderRequest<Queued> {

    public RenewDetached {
      LeaseFields.name("name", name);
    }
  }

  /** Releases a detached lease. */
  record ReleaseDetached(String name, long token) implements LeaseMessage, LeaderRequest<Applied> {

    public ReleaseDetached {
      LeaseFields.name("name", name);
    }
  }

  /** Prevents further renewals of a lease. */
  record Revoke(String name, long token) implements LeaseMessage, LeaderRequest<Applied> {

    public Revoke {
      LeaseFields.name("name", name);
    }
  }

  /** Adds a resource to a pool, or removes it. */
  record ChangePool(String pool, String resource, boolean isAdded)
      implements LeaseMessage, LeaderRequest<Applied>, ChargedRequest {

    public ChangePool {
      LeaseFields.name("pool", pool);
      LeaseFields.name("resource", resource);
    }

    @Override
    public String target() {
      return "pools/" + pool;
    }
  }

  /**
   * Requests the held leases, pools or singletons of the addressed shard, and of any that follow it
   * in its arc, up to {@code lastShard}.
   */
  record ListNames(Kind kind, String prefix, String after, int limit, int lastShard)
      implements LeaseMessage, LeaderRequest<NamePage> {
    public ListNames {
      LeaseFields.nameOrEmpty("prefix", prefix);
      LeaseFields.nameOrEmpty("cursor", after);
      int max = kind == Kind.SINGLETON ? KringleSingletons.MAX_PAGE : KringleLeases.MAX_PAGE;
      Ranges.within("limit", limit, 1, max);
      LeaseFields.shard(lastShard);
    }

    /** Creates a request for the addressed shard alone. */
    public ListNames(Kind kind, String prefix, String after, int limit) {
      this(kind, prefix, after, limit, 0);
    }

    public ListNames upTo(int shard) {
      return new ListNames(kind, prefix, after, limit, shard);
    }
  }

  /** One page in name order, of the shards from the addressed one to {@code lastShard}. */
  record NamePage(List<Listed> rows, int lastShard) implements LeaseMessage {
    public NamePage {
      rows = Ranges.atMost("rows", KringleLeases.MAX_PAGE, rows);
      LeaseFields.shard(lastShard);
    }
  }

  /** Requests a {@link Listing} of the resources of one pool. */
  record ListResources(String pool, String after, int limit)
      implements LeaseMessage, LeaderRequest<Listing> {

    public ListResources {
      LeaseFields.name("pool", pool);
      LeaseFields.nameOrEmpty("cursor", after);
      Ranges.within("limit", limit, 1, KringleLeases.MAX_PAGE);
    }
  }

  /** Requests a {@link Listing} of all slots of one singleton, in the order of their indexes. */
  record ListSlots(String singleton) implements LeaseMessage, LeaderRequest<Listing> {

    public ListSlots {
      LeaseFields.name("singleton", singleton);
    }
  }

  /** One page of the resources of a pool or the slots of a singleton, and their totals. */
  record Listing(List<Listed> rows, int size, int free, int waiters) implements LeaseMessage {

    public Listing {
      rows = Ranges.atMost("rows", KringleLeases.MAX_PAGE, rows);
    }
  }

  /** A lease, a pool or a resource in a page. */
  record Listed(String name, boolean isRemoved, Optional<ListedLease> lease) {}

  /** The lease on a {@link Listed} name or resource. */
  record ListedLease(
      String holder,
      Id node,
      Optional<VerifiedClient> client,
      long token,
      long ageMillis,
      long ttlMillis,
      boolean isRevoked,
      int waiters) {}

  /** Reports that a request has taken effect. */
  record Applied() implements LeaseMessage {}
}
