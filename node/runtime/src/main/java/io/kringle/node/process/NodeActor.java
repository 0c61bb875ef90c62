package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Step;
import io.kringle.ring.World;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's protocols in an actor, on the event loop of the node's sockets. Each message to the
 * actor is one step. If a step throws, an invariant is broken: the stack runs no further step, and
 * the actor ends.
 */
record NodeActor(
    ActorWorld world,
    ProtocolStack stack,
    EventLoopWatchdog watch,
    BooleanSupplier over,
    Consumer<Throwable> broken) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeActor.class);

  /** Stops the actor, after the messages that are already queued. */
  static final Step END = stack -> {};

  /**
   * Creates the actor's behaviour.
   *
   * @param world creates the world, given the actor's reference
   * @param assemble creates the stack, inside the actor
   * @param over tells after each step whether it was the last
   * @param broken receives the exception if a step throws; called once, on the event loop
   */
  static Behavior<Step> create(
      Function<ActorRef<Step>, ActorWorld> world,
      Function<World, ProtocolStack> assemble,
      EventLoopWatchdog watch,
      BooleanSupplier over,
      Consumer<Throwable> broken) {
    return Behaviors.setup(
        context -> {
          ActorWorld itsWorld = world.apply(context.getSelf());
          NodeActor actor = new NodeActor(itsWorld, assemble.apply(itsWorld), watch, over, broken);
          return Behaviors.receiveMessage(step -> step == END ? actor.onEnd() : actor.onStep(step));
        });
  }

  private Behavior<Step> onEnd() {
    world.close();
    return Behaviors.stopped();
  }

  // Justification for catching everything: no invariant can be trusted after a throw, whatever was
  // thrown.
  @SuppressWarnings("IllegalCatch")
  private Behavior<Step> onStep(Step step) {
    watch.begin(step, world.beginStep());
    try {
      step.run(stack);
      return over.getAsBoolean() ? onEnd() : Behaviors.same();
    } catch (Throwable brokenInvariant) {
      LOG.error("internal error: the node's state can no longer be trusted", brokenInvariant);
      world.close();
      broken.accept(brokenInvariant);
      return Behaviors.stopped();
    } finally {
      watch.end();
    }
  }
}
