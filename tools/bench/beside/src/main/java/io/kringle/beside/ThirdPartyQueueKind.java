package io.kringle.beside;

import java.io.IOException;

/** The other products whose task queues a benchmark compares with Kringle's. */
enum ThirdPartyQueueKind {
  DB_SCHEDULER {
    @Override
    ThirdPartyQueue found(Runs runs) throws IOException, InterruptedException {
      return DbScheduler.on(Postgres.start(), runs);
    }

    @Override
    ThirdPartyQueue join(String address, Runs runs) {
      return DbScheduler.at(address, runs);
    }
  },

  HAZELCAST {
    @Override
    ThirdPartyQueue found(Runs runs) {
      return HazelcastQueue.start("", runs);
    }

    @Override
    ThirdPartyQueue join(String address, Runs runs) {
      return HazelcastQueue.start(address, runs);
    }
  };

  /** Begins a queue, and works on it. */
  abstract ThirdPartyQueue found(Runs runs) throws IOException, InterruptedException;

  /** Works on the queue that another process has begun. */
  abstract ThirdPartyQueue join(String address, Runs runs);
}
