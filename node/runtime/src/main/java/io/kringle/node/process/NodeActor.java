package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.ProtocolStack;
import io.kringle.node.spi.Step;
import io.kringle.ring.World;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Runs a node's protocols in an actor, on the event loop of the node's sockets. Each {@link
 * ActorCommand} is one step. If a step throws, an invariant is broken: the stack runs no further
 * step, and the actor ends.
 */
record NodeActor(
    ActorWorld world,
    ProtocolStack stack,
    EventLoopWatchdog watch,
    BooleanSupplier over,
    Consumer<Throwable> broken) {
  private static final Logger LOG = Logs.get(NodeActor.class);

  /**
   * Creates the actor's behaviour.
   *
   * @param world creates the world, given the actor's reference
   * @param assemble creates the stack, inside the actor
   * @param over tells after each step whether it was the last
   * @param broken receives the exception if a step throws; called once, on the event loop
   */
  static Behavior<ActorCommand> create(
      Function<ActorRef<ActorCommand>, ActorWorld> world,
      Function<World, ProtocolStack> assemble,
      EventLoopWatchdog watch,
      BooleanSupplier over,
      Consumer<Throwable> broken) {
    return Behaviors.setup(context -> {
      ActorWorld itsWorld = world.apply(context.getSelf());
      NodeActor actor = new NodeActor(itsWorld, assemble.apply(itsWorld), watch, over, broken);
      return Behaviors.receiveMessage(actor::onCommand);
    });
  }

  // Justification for catching everything: no invariant can be trusted after a throw, whatever was
  // thrown.
  @SuppressWarnings("IllegalCatch")
  private Behavior<ActorCommand> onCommand(ActorCommand command) {
    watch.begin(command.description(), world.beginStep());
    try {
      return dispatch(command);
    } catch (Throwable brokenInvariant) {
      LOG.error("internal error: the node's state can no longer be trusted", brokenInvariant);
      world.close();
      broken.accept(brokenInvariant);
      return Behaviors.stopped();
    } finally {
      watch.end();
    }
  }

  /** Runs a command. Akka's builders would allocate for each case that they try. */
  private Behavior<ActorCommand> dispatch(ActorCommand command) {
    if (command instanceof ActorCommand.Inbound inbound) {
      inbound.events().get().forEach(this::run);
    } else if (command instanceof ActorCommand.Timeout timeout) {
      timeout.fire();
    } else if (command instanceof ActorCommand.ApiCalls call) {
      run(call.step());
    } else if (command instanceof ActorCommand.Task task) {
      task.action().run();
    }
    if (command == ActorCommand.Stop.INSTANCE || over.getAsBoolean()) {
      world.close();
      return Behaviors.stopped();
    }
    return Behaviors.same();
  }

  private void run(Step step) {
    watch.at(step);
    step.run(stack);
  }
}
