package io.kringle.replication.service;

import io.kringle.replication.CollectionKind;
import io.kringle.replication.ItemCollections;
import io.kringle.replication.ItemLoader;
import io.kringle.replication.LeaderMemory;
import io.kringle.replication.LocalStorage;
import io.kringle.replication.LocalStorage.Placement;
import io.kringle.ring.Codec;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the {@linkplain ReplicatedService replicated services} of one node. */
public final class ServiceHost {
  private final World world;
  private final Codec codec;
  private final RingView ring;
  private final ClientIdentities identities;
  final ItemCollections collections;
  final Map<CollectionKind, ServiceClient> clients = new HashMap<>();

  /** Creates a host without services. */
  public ServiceHost(
      World world,
      Codec codec,
      RingView ring,
      ItemCollections collections,
      ClientIdentities identities) {
    this.identities = identities;
    this.world = world;
    this.codec = codec;
    this.ring = ring;
    this.collections = collections;
  }

  public World world() {
    return world;
  }

  public Codec codec() {
    return codec;
  }

  public RingView ring() {
    return ring;
  }

  public ClientIdentities identities() {
    return identities;
  }

  /** Returns the collections below the services. Only tests need them. */
  public ItemCollections collections() {
    return collections;
  }

  /** Returns a new loader, for an activity that belongs to no single state. */
  public ItemLoader newLoader() {
    return storage().newLoader();
  }

  /** Returns the budget that all in-memory state of this node's leaders shares. */
  public LeaderMemory memory() {
    return storage().memory();
  }

  public LocalStorage storage() {
    return collections.storage();
  }

  /** Returns the arcs of which this node stores a replica, or is receiving one. */
  public List<Placement> placements() {
    return collections.placements();
  }

  /** Returns the client of a service; empty if no service of this kind was started. */
  public Optional<ServiceClient> client(CollectionKind kind) {
    return Optional.ofNullable(clients.get(kind));
  }
}
