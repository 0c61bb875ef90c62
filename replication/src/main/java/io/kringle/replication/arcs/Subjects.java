package io.kringle.replication.arcs;

import io.kringle.replication.arcs.leader.ArcLeader;
import io.kringle.replication.arcs.leader.LeaderDuty;
import io.kringle.replication.raft.AppliedState;
import io.kringle.replication.raft.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The kinds of data that a node replicates, such as records or ledgers. Each registers here what it
 * adds to every replica and to every leader, before the first replica exists.
 */
public final class Subjects {
  final List<Function<AppliedState, StateMachine>> machines = new ArrayList<>();
  final List<Function<ArcLeader, LeaderDuty>> duties = new ArrayList<>();

  /** Gives each replica a state machine. */
  public void addMachine(Function<AppliedState, StateMachine> factory) {
    machines.add(factory);
  }

  /** Gives each leader a duty, which may use those that were added before. */
  public void addDuty(Function<ArcLeader, LeaderDuty> factory) {
    duties.add(factory);
  }
}
