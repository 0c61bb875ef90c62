package io.kringle.replication.internal.group;

import io.kringle.replication.internal.ReplicationContext;
import io.kringle.replication.messages.ClientMessage;
import io.kringle.replication.messages.Configuration;
import io.kringle.ring.Id;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.Result;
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
 * The voters of arcs as other members know them, for a {@link DiskCheck} that waits in vain. The
 * voters in this node's log may have been replaced, and will never answer; and its log gets no
 * further while it promises nothing. A member's word about voters is as good as its entries.
 *
 * <p>Invariant: there is one answer for an arc, the one with the latest configuration; each member
 * is asked about an arc once in a second at the most.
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

  /** Asks a node that is known or confirmed to be a member. */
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

  /** The configurations that a member goes by, but for those that the replica is past. */
  public List<Configuration> of(RaftGroup group) {
    long applied = group.replica.configurations.applied().generation();
    return Stream.ofNullable(latest.get(group.replica.arc))
        .flatMap(reply -> Stream.of(reply.committed(), reply.newest()))
        .filter(each -> each.generation() >= applied)
        .toList();
  }

  /** Forgets the answers about all other arcs. */
  public void retain(Predicate<Long> arcs) {
    latest.keySet().removeIf(arcs.negate());
  }
}
