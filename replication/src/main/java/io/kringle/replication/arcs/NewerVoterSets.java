package io.kringle.replication.arcs;

import io.kringle.common.Result;
import io.kringle.replication.context.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.stored.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.routing.AskOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks Raft peers who the current voters are, when the check for lost writes after a restart
 * ({@link DiskCheck}) is stalled. The voters in this node's log may have been replaced and never
 * reply, and the log cannot advance while the node makes no promises. A member's report on voters
 * is as trustworthy as its entries.
 *
 * <p>Invariant: each arc keeps the reply with the latest configuration; a member is queried about
 * an arc at most once a second.
 */
public final class NewerVoterSets {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ReplicationContext node;
  private final Set<Query> recentQueries = new HashSet<>();
  private final Map<Long, ClientMessage.ConfigurationReply> latest = new TreeMap<>();

  private record Query(long arc, Id member) {}

  public NewerVoterSets(ReplicationContext node) {
    this.node = node;
  }

  /** Queries a known or confirmed member. */
  public void query(RaftGroup group, Peer member) {
    Query request = new Query(group.replica.arc, member.id());
    if (recentQueries.add(request)) {
      node.world.after(TIMEOUT, () -> recentQueries.remove(request));
      node.routing.ask(
          member,
          new ClientMessage.ConfigurationRequest(request.arc(), group.replica.range().from()),
          new AskOptions(TIMEOUT, TIMEOUT),
          result -> onReply(request.arc(), result));
    }
  }

  private void onReply(long arc, Result<Message> result) {
    if (result instanceof Result.Ok<Message> ok) {
      ConfigurationReport.of(ok.value())
          .map(ConfigurationReport::reply)
          .filter(reply -> reply.arc() == arc)
          .ifPresent(reply -> latest.merge(arc, reply, NewerVoterSets::later));
    }
  }

  private static ClientMessage.ConfigurationReply later(
      ClientMessage.ConfigurationReply one, ClientMessage.ConfigurationReply next) {
    return one.newest().generation() > next.newest().generation() ? one : next;
  }

  /** Returns the reported configurations, except those that the replica has passed. */
  public List<Configuration> of(RaftGroup group) {
    long applied = group.replica.configurations.applied().generation();
    return Stream.ofNullable(latest.get(group.replica.arc))
        .flatMap(reply -> Stream.of(reply.committed(), reply.newest()))
        .filter(each -> each.generation() >= applied)
        .toList();
  }

  public void retain(Predicate<Long> arcs) {
    latest.keySet().removeIf(arcs.negate());
  }
}
