package io.kringle.node.process;

import akka.actor.typed.ActorRef;
import io.kringle.common.HeapShares;
import io.kringle.common.Timer;
import io.kringle.ring.Endpoint;
import io.kringle.ring.Event;
import io.kringle.ring.HostResolver;
import io.kringle.ring.Links;
import io.kringle.ring.Message;
import io.kringle.ring.Peer;
import io.kringle.ring.TimeOfDay;
import io.kringle.ring.World;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives a production node its clock, network and timers, which fire as actor messages. */
final class ActorWorld implements World {
  private static final int LOGGED_FRAMES = 8;

  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final ActorRef<ActorCommand> self;
  private final EventExecutor loop;
  private final RandomGenerator random;
  private final TcpTransport transport;
  private final EventLog events;
  private final TimeOfDay timeOfDay;
  private final BootTimeClock clock =
      new BootTimeClock(System::nanoTime, System::currentTimeMillis);
  private long now;
  private long wallClock;
  private boolean isWallClockChecked;

  ActorWorld(
      ActorRef<ActorCommand> self,
      EventExecutor loop,
      RandomGenerator random,
      TcpTransport transport,
      TimeOfDay timeOfDay) {
    this.timeOfDay = timeOfDay;
    this.self = self;
    this.loop = loop;
    this.random = random;
    this.transport = transport;
    this.events = new EventLog(this, EventLog.TO_SLF4J);
    // Assembling the stack is the first step.
    beginStep();
  }

  /** Fixes both times of a step, as they are fixed in a simulation, and returns {@link #now}. */
  long beginStep() {
    now = System.nanoTime();
    wallClock = timeOfDay.millis();
    isWallClockChecked = timeOfDay.isChecked();
    return now;
  }

  @Override
  public long now() {
    return now;
  }

  @Override
  public long clock() {
    return clock.now();
  }

  @Override
  public long wallClock() {
    return wallClock;
  }

  @Override
  public boolean isWallClockChecked() {
    return isWallClockChecked;
  }

  @Override
  public void monitorTimeOfDay(Consumer<TimeOfDay> monitor) {
    monitor.accept(timeOfDay);
    isWallClockChecked = timeOfDay.isChecked();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public Timer after(Duration delay, Runnable task) {
    ActorCommand.Timeout timeout = new ActorCommand.Timeout(task);
    if (delay.isZero() || delay.isNegative()) {
      self.tell(timeout);
    } else {
      timeout.scheduledAs(
          loop.schedule(() -> self.tell(timeout), delay.toNanos(), TimeUnit.NANOSECONDS));
    }
    return timeout;
  }

  @Override
  public boolean send(Peer to, Message message) {
    return transport.send(to, message);
  }

  @Override
  public void contact(Endpoint to, Message message) {
    transport.contact(to, message);
  }

  @Override
  public long maxHeapBytes() {
    return HeapShares.maxHeapBytes();
  }

  @Override
  public HostResolver resolver() {
    return new SystemResolver(answer -> self.tell(new ActorCommand.Task(answer)));
  }

  @Override
  public Links links() {
    return transport.links();
  }

  @Override
  public void report(Event event) {
    events.add(event);
  }

  @Override
  public void contain(String where, RuntimeException fault) {
    String frames =
        Stream.of(fault.getStackTrace())
            .limit(LOGGED_FRAMES)
            .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
            .collect(Collectors.joining(","));
    report(
        Event.of("fault-contained").with("in", where).with("stack", frames).with("reason", fault));
  }

  /** Flushes the pending events to the log, after the last step. */
  void close() {
    events.flush();
    closed.complete(null);
  }

  /** Completes when the node runs no further step. */
  CompletionStage<Void> closed() {
    return closed;
  }
}
