package io.kringle;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node's report of its id, its address and its place in the ring. Ids are 40 hexadecimal digits.
 *
 * @param member the id, address, name, tags, version and state of the node
 * @param ringId the id of the node's ring; empty until the node has joined
 * @param active whether the node has joined its ring
 * @param from the first id that the node owns (inclusive)
 * @param to the end of the ids that the node owns (exclusive); equal to {@code from} if the node
 *     owns all ids, and on a client, which owns none
 * @param clockwise the node's clockwise neighbours, nearest first
 * @param counterClockwise the node's counter-clockwise neighbours, nearest first
 * @param arcs the replicas that the node stores
 * @param resources the names that the node's features report, by kind. For example, {@code queues}
 *     lists up to 200 task queues of which the node leads a partition
 * @param vitals the health, storage use and certificate expiry of the node
 * @param settings the values of the settings that must be the same on all members, by name
 * @param format the number of the format in which the node stores data. It differs between members
 *     only during an upgrade
 */
public record NodeInfo(
    RingMember member,
    Optional<String> ringId,
    boolean active,
    String from,
    String to,
    List<Member> clockwise,
    List<Member> counterClockwise,
    List<Replica> arcs,
    Map<String, List<String>> resources,
    Vitals vitals,
    Map<String, String> settings,
    int format) {

  /** Copies the collections. */
  public NodeInfo {
    clockwise = List.copyOf(clockwise);
    counterClockwise = List.copyOf(counterClockwise);
    arcs = List.copyOf(arcs);
    resources = Map.copyOf(resources);
    settings = Map.copyOf(settings);
  }

  /** Returns the names of one kind; empty if the node reports none. */
  public List<String> resources(String kind) {
    return resources.getOrDefault(kind, List.of());
  }

  /** Returns whether the node is a {@linkplain KringleBuilder#client client}, which owns no ids. */
  public boolean isClient() {
    // The placeholder that a client has instead of an address.
    return endpoint().contains(".client.invalid:");
  }

  /** Returns the id of the node. */
  public String id() {
    return member.id();
  }

  /** Returns the address at which other nodes reach the node, as {@code host:port}. */
  public String endpoint() {
    return member.endpoint();
  }

  /**
   * The condition of a node. A value is empty if it does not apply, as in a simulation.
   *
   * @param health the node's health, with at most 64 actions, and 32 lines of each other kind
   * @param storedBytes the approximate size of the node's replicas, on disk or in memory
   * @param freeDiskBytes the usable space of the disk; empty if the data is kept in memory
   * @param certificateExpiry when the certificate expires with which the node is admitted to the
   *     ring
   */
  public record Vitals(
      Health health,
      OptionalLong storedBytes,
      OptionalLong freeDiskBytes,
      Optional<Instant> certificateExpiry) {}

  /**
   * The identity and address of a node.
   *
   * @param id the id of the node
   * @param endpoint the address at which other nodes reach the node, as {@code host:port}
   */
  public record Member(String id, String endpoint) {}

  /**
   * A replica of an arc. An arc is a range of ids whose records are all stored by one replica
   * group.
   *
   * @param number the identifier of the arc, as 16 hexadecimal digits. When an arc is split, its
   *     first part keeps the number
   * @param from the first id of the arc (inclusive)
   * @param to the end of the arc (exclusive)
   * @param generation the version of the latest member list that the replica knows; never decreases
   * @param term the number of the latest election; never decreases
   * @param leader the id of the group's leader, which orders the writes; empty if unknown
   * @param members the voting members
   * @param learners the nodes that are still receiving the records and do not vote yet
   * @param records the estimated number of stored records, including deleted keys and the records
   *     of other features; {@link KringleStore#count} counts the keys of the store. While the node
   *     loads a sample from disk, it is the previous estimate, or 1. It is 0 for a client whose
   *     token may not monitor the whole ring
   * @param applied the index of the last log entry applied to the records
   * @param lags the replication lag of the group's other nodes; empty unless this replica is the
   *     leader
   * @param health {@code ok}, {@code degraded} or {@code unavailable}
   * @param problems the current problems, one line each
   */
  public record Replica(
      String number,
      String from,
      String to,
      long generation,
      long term,
      Optional<String> leader,
      List<Member> members,
      List<Member> learners,
      long records,
      long applied,
      List<Lag> lags,
      String health,
      List<String> problems) {

    /** Copies the lists. */
    public Replica {
      members = List.copyOf(members);
      learners = List.copyOf(learners);
      lags = List.copyOf(lags);
      problems = List.copyOf(problems);
    }

    /**
     * Returns the number of log entries by which a member lags behind the leader, or empty if
     * unknown.
     */
    public OptionalLong lagOf(String member) {
      return lags.stream()
          .filter(lag -> lag.member().equals(member))
          .mapToLong(Lag::entries)
          .findFirst();
    }
  }

  /**
   * The replication lag of a member.
   *
   * @param member the id of the member
   * @param entries the number of log entries that the member has not yet acknowledged to the leader
   */
  public record Lag(String member, long entries) {}
}
