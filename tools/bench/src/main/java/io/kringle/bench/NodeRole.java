package io.kringle.bench;

/** Selects the services, subscribers and workers that a benchmark's node runs. */
enum NodeRole {
  PLAIN,
  ECHO,
  SUBSCRIBER,
  MANY_SUBSCRIBERS,
  WORKER,
  SUBSCRIBING_WORKER,
  AUDITED_WORKER,
  BUSY_SERVER,
  UPDATER,
  LEASE_HOLDER
}
