package io.kringle.routing;

/** The mutable counters for a node's statistics on message routing. */
final class RouterCounters {
  long routed;
  long delivered;
  long forwarded;
  long relayed;
  long rerouted;
  long lost;
  long repliesFromCache;
}
