package io.kringle.workloads.scale;

import java.util.Locale;

/** The features that a {@link ScaleSimulation} can put under load. */
public enum WorkKind {
  /** Puts and gets records. */
  RECORDS,
  /** Watches the records of the node's team. */
  WATCH,
  /** Publishes to the team's topic, and subscribes to it and to a topic of the whole ring. */
  TOPICS,
  /** Enqueues and runs the tasks of the team's queue. */
  TASKS,
  /** Holds one lease, and takes the team's lock for a moment. */
  LEASES,
  /** Puts and gets blobs. */
  BLOBS,
  /** Reads and loads the entries of one cache of the whole ring. */
  CACHE,
  /** Calls and handles a service. */
  CALLS;

  Work create(ScaleFleet fleet) {
    return switch (this) {
      case RECORDS -> new RecordWork(fleet);
      case WATCH -> new WatchWork(fleet);
      case TOPICS -> new TopicWork(fleet);
      case TASKS -> new TaskWork(fleet);
      case LEASES -> new LeaseWork(fleet);
      case BLOBS -> new BlobWork(fleet);
      case CACHE -> new CacheWork(fleet);
      case CALLS -> new CallWork(fleet);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
