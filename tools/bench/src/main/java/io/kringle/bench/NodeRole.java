package io.kringle.bench;

/** Selects the services, subscribers and workers that a benchmark's node runs. */
enum NodeRole {
  PLAIN,
  SERVER,
  SUBSCRIBER,
  WORKER,
  SUBSCRIBING_WORKER,
  LEASE_HOLDER,
  CACHE_READER,
  ENTITY_HOST
}
