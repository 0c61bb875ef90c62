package io.kringle.actors;

import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.kringle.Registration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Holds an actor's resources, and closes them when the actor stops. Thread-safe. */
final class ActorScope {
  private final Set<Registration> open = new LinkedHashSet<>();
  private boolean stopped;

  private ActorScope() {}

  /**
   * Returns a scope that ends with a new child of the actor. Akka stops the child before it reports
   * the actor's termination or runs its setup again, so a successor can register the same service.
   */
  static ActorScope of(ActorContext<?> context) {
    ActorScope scope = new ActorScope();
    context.spawnAnonymous(
        Behaviors.receive(Void.class)
            .onSignal(
                PostStop.class,
                signal -> {
                  scope.stop().forEach(Registration::close);
                  return Behaviors.same();
                })
            .build());
    return scope;
  }

  /** Adds a resource, or closes it and returns false if the actor has stopped. */
  boolean add(Registration resource) {
    synchronized (this) {
      if (!stopped) {
        open.add(resource);
        return true;
      }
    }
    resource.close();
    return false;
  }

  /** Forgets a resource that has ended. */
  synchronized void remove(Registration resource) {
    open.remove(resource);
  }

  private synchronized List<Registration> stop() {
    stopped = true;
    return List.copyOf(open);
  }
}
