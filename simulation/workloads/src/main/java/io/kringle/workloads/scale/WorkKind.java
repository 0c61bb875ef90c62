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

  Work create(ScaleContext context) {
    return switch (this) {
      case RECORDS -> new RecordWork(context);
      case WATCH -> new WatchWork(context);
      case TOPICS -> new TopicWork(context);
      case TASKS -> new TaskWork(context);
      case LEASES -> new LeaseWork(context);
      case BLOBS -> new BlobWork(context);
      case CACHE -> new CacheWork(context);
      case CALLS -> new CallWork(context);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
