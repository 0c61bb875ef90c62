package io.kringle.node.process;

import io.kringle.DurationText;
import io.kringle.KringleClock;
import io.kringle.common.io.Logs;
import io.kringle.node.spi.CallQueue;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Ends a deadlock in which the application's start-up code waits for an operation that the node
 * holds back until that code has returned.
 *
 * <p>The node cannot refuse a wait that goes through a latch, another thread or a future of another
 * class. It cannot limit the setup either, which may just be slow, as in a large Spring
 * application. So it fails the held operations only if the thread of the setup has done nothing but
 * wait for the whole timeout.
 */
final class SetupWatchdog {
  private static final Logger LOG = Logs.get(SetupWatchdog.class);

  /** The number of times that the thread is looked at within the timeout. */
  private static final int SAMPLES = 30;

  private final CallQueue calls;
  private final KringleClock clock;
  private final Duration timeout;
  private volatile boolean isOver;

  /** The consecutive samples in which the thread was waiting. Event loop only. */
  private int waits;

  /** Creates a watchdog; {@code clock} runs its tasks on the event loop. */
  SetupWatchdog(CallQueue calls, KringleClock clock, Duration timeout) {
    this.calls = calls;
    this.clock = clock;
    this.timeout = timeout;
  }

  void watch(Runnable setup) {
    scheduleSample();
    try {
      setup.run();
    } finally {
      isOver = true;
    }
  }

  private void scheduleSample() {
    clock.after(timeout.dividedBy(SAMPLES), this::sample);
  }

  private void sample() {
    if (isOver) {
      return;
    }
    boolean isWaiting =
        calls
            .setupThread()
            .filter(thread -> thread.getState() != Thread.State.RUNNABLE)
            .isPresent();
    waits = isWaiting ? waits + 1 : 0;
    if (waits == SAMPLES) {
      waits = 0;
      String reason =
          "the node cannot join its ring, because beforeJoin or the initialization of Spring beans"
              + " has been waiting for "
              + DurationText.of(timeout)
              + " (kringle.start-timeout). Operations start only afterwards: wait for them after"
              + " startAndWait(), or in KringleHandlers.afterJoin";
      LOG.warn("{}", reason);
      calls.failHeld(reason);
    }
    scheduleSample();
  }
}
