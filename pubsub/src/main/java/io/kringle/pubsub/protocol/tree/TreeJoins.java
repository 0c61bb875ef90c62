package io.kringle.pubsub.protocol.tree;

import io.kringle.pubsub.messages.TreeMessage.Adopt;
import io.kringle.pubsub.messages.TreeMessage.JoinTree;
import io.kringle.pubsub.messages.TreeMessage.NoRoom;
import io.kringle.pubsub.protocol.support.TopicsContext;
import io.kringle.ring.Id;
import io.kringle.ring.Peer;
import io.kringle.routing.Delivery;
import io.kringle.routing.ForwardHook;
import io.kringle.routing.Routing;
import java.util.Optional;

/**
 * Handles requests to join a topic's multicast tree on their route to the tree's root. The first
 * node on the route adopts the joining node as a child.
 */
public record TreeJoins(TopicsContext context, TopicTable topics) {

  public void serve(Routing routing) {
    routing.onForward(JoinTree.class, this::joinPasses);
    routing.onDeliver(JoinTree.class, (delivery, join, responder) -> arrived(join));
  }

  private ForwardHook.Decision joinPasses(Delivery delivery, JoinTree join, Peer next) {
    boolean here = !context.isSelf(join.child().id()) && admit(join, 0, false);
    return here ? ForwardHook.Decision.STOP : ForwardHook.Decision.CONTINUE;
  }

  /** Handles a join at the end of its route, and forwards it if the root is elsewhere. */
  private void arrived(JoinTree join) {
    Id key = Id.ofKey(join.topic());
    boolean isElsewhere = !context.ledgers().leads(key);
    Optional<Peer> root = context.otherLeader(key);
    if (isElsewhere && root.isPresent()) {
      context.world().send(root.get(), new Adopt(join, 0));
    } else {
      admit(join, 0);
    }
  }

  /** Handles a join that goes no further than this node. */
  public void admit(JoinTree join, int depth) {
    var _ = admit(join, depth, true);
  }

  /** Adopts the child if this node may, and returns whether it did. */
  private boolean admit(JoinTree join, int depth, boolean isLast) {
    boolean leads = context.ledgers().leads(Id.ofKey(join.topic()));
    TopicNode known = topics.find(join.topic());
    boolean passes =
        join.rootOnly() && depth == 0 && !leads || known != null && known.hangsBelow(join.child());
    if (passes || context.isSelf(join.child().id()) || context.self().isClient()) {
      return false;
    }
    String token = context.tokenOf(join.child());
    TopicNode topic = topics.findOrCreate(join.topic(), token);
    if (topic == null) {
      if (isLast) {
        context.world().send(join.child(), new NoRoom(join.topic(), topics.describeLimit(token)));
      }
      return false;
    }
    topic.adopt(join, depth);
    topic.updateRole();
    return true;
  }
}
