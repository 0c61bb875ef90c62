package io.kringle.replication.context;

import io.kringle.replication.ReplicationConfig;
import io.kringle.replication.timing.SlowLog;
import io.kringle.ring.Codec;
import io.kringle.ring.Peer;
import io.kringle.ring.RingView;
import io.kringle.ring.World;
import io.kringle.routing.Routing;
import java.time.Duration;

/** Holds what any node needs to send requests to leaders, whether or not it stores replicas. */
public sealed class RequestContext permits ReplicationContext {
  /** About 146 years, so that differences of two times do not overflow. */
  private static final Duration MAX_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE / 2);

  public final World world;
  public final Codec codec;
  public final RingView ring;
  public final Routing routing;
  public final ReplicationConfig config;
  public final Callers callers;
  public final SlowLog slowLog;

  public RequestContext(
      World world, Codec codec, RingView ring, Routing routing, ReplicationConfig config) {
    this.world = world;
    this.codec = codec;
    this.ring = ring;
    this.routing = routing;
    this.config = config;
    this.callers = new Callers();
    this.slowLog = new SlowLog(world, sender -> callers.ofClient.apply(sender));
  }

  RequestContext(RequestContext shared) {
    this.world = shared.world;
    this.codec = shared.codec;
    this.ring = shared.ring;
    this.routing = shared.routing;
    this.config = shared.config;
    this.callers = shared.callers;
    this.slowLog = shared.slowLog;
  }

  public Peer self() {
    return ring.self();
  }

  /** Returns the deadline for a timeout, which is capped at 146 years. */
  public long deadline(Duration timeout) {
    Duration counted = timeout.compareTo(MAX_TIMEOUT) < 0 ? timeout : MAX_TIMEOUT;
    return world.now() + counted.toNanos();
  }
}
