package io.kringle.beside;

import java.io.IOException;

/** The third-party queues that can be measured. */
enum AnchorKind {
  DB_SCHEDULER {
    @Override
    Anchor found(Runs runs) throws IOException, InterruptedException {
      return DbScheduler.on(Postgres.start(), runs);
    }

    @Override
    Anchor join(String address, Runs runs) {
      return DbScheduler.at(address, runs);
    }
  },

  HAZELCAST {
    @Override
    Anchor found(Runs runs) {
      return HazelcastQueue.start("", runs);
    }

    @Override
    Anchor join(String address, Runs runs) {
      return HazelcastQueue.start(address, runs);
    }
  };

  /** Begins a queue, and works on it. */
  abstract Anchor found(Runs runs) throws IOException, InterruptedException;

  /** Works on the queue that another process has begun. */
  abstract Anchor join(String address, Runs runs);
}
