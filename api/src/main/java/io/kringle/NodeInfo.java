package io.kringle;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A node of the ring, as it describes itself. Ids have 40 hexadecimal digits.
 *
 * @param id the id of the node
 * @param endpoint the address at which other nodes reach it, as {@code host:port}
 * @param ringId the id of its ring; empty until the node has joined
 * @param active whether the node has joined its ring
 * @param from the first id that it owns
 * @param to the first id after those that it owns. The same as {@code from} if the node owns all
 *     ids
 * @param clockwise its neighbours clockwise, nearest first
 * @param counterClockwise its neighbours counter-clockwise, nearest first
 * @param arcs the replicas that it keeps
 * @param queues of {@linkplain KringleTasks tasks} of which it leads a part, up to 200
 */
public record NodeInfo(
    String id,
    String endpoint,
    Optional<String> ringId,
    boolean active,
    String from,
    String to,
    List<Member> clockwise,
    List<Member> counterClockwise,
    List<Replica> arcs,
    List<String> queues) {

  /** Copies the lists. */
  public NodeInfo {
    clockwise = List.copyOf(clockwise);
    counterClockwise = List.copyOf(counterClockwise);
    arcs = List.copyOf(arcs);
    queues = List.copyOf(queues);
  }

  /**
   * A node, as other nodes know it.
   *
   * @param id the id of the node
   * @param endpoint the address at which other nodes reach it, as {@code host:port}
   */
  public record Member(String id, String endpoint) {}

  /**
   * A replica of an arc. An arc is a range of ids; one group of nodes keeps all its records.
   *
   * @param number the name of the arc, 16 hexadecimal digits. When an arc is split, the part at its
   *     beginning keeps the number
   * @param from the first id of the arc
   * @param to the first id after the arc
   * @param generation the number of the newest list of members that the replica knows. It only
   *     grows
   * @param term the number of the latest election. It only grows
   * @param leader the id of the leader of the replica group, the node that orders the writes; empty
   *     if it is not known. Commands and HTTP call the leader <em>daddy</em>
   * @param members the nodes that vote
   * @param learners the nodes that are receiving the records, and do not vote yet
   * @param records the approximate number of records
   * @param applied the index of the last log entry that the records include
   * @param lags how far the other nodes of the group are behind the leader. Only the leader knows,
   *     so it is empty elsewhere
   * @param health {@code ok}, {@code degraded} or {@code unavailable}
   * @param problems what is wrong, one line each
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
     * Returns by how many log entries a member is behind the leader; empty if that is not known.
     */
    public OptionalLong lagOf(String member) {
      return lags.stream()
          .filter(lag -> lag.member().equals(member))
          .mapToLong(Lag::entries)
          .findFirst();
    }
  }

  /**
   * How far a member is behind the leader.
   *
   * @param member the id of the member
   * @param entries the number of log entries that the leader does not know the member to have
   */
  public record Lag(String member, long entries) {}
}
