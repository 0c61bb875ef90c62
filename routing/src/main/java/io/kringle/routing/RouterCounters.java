package io.kringle.routing;

/** The counters behind {@link RouterStats}. */
final class RouterCounters {
  long routed;
  long delivered;
  long forwarded;
  long rerouted;
  long lost;
  long repliesFromCache;
}
