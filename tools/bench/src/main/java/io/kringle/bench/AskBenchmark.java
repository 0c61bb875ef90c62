package io.kringle.bench;

import static io.kringle.bench.measure.Percentiles.median;

import io.kringle.Kringle;
import io.kringle.bench.measure.Load;
import io.kringle.bench.measure.Machine;
import io.kringle.bench.measure.ResultLine;
import io.kringle.transport.tcp.TcpTransport;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Measures service calls of 100 bytes between two processes, against a bare Netty echo. The targets
 * are a third of Netty's rate at 64 in flight, and 2.5 times its median latency at 1 in flight.
 * They apply to a handler on the node's loop; a handler on its own thread is measured without a
 * target.
 */
public final class AskBenchmark {
  private static final int ROUNDS = 5;
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final Duration WARM_UP = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String ON_LOOP = "echo on the loop";
  private static final String ON_A_THREAD = "echo";
  private static final double RATE_TARGET = 1.0 / 3;
  private static final double LATENCY_TARGET = 2.5;

  private final EventLoopGroup group;
  private final int nettyPort;
  private final Kringle node;
  private final String other;

  private AskBenchmark(EventLoopGroup group, int nettyPort, Kringle node, String other) {
    this.group = group;
    this.nettyPort = nettyPort;
    this.node = node;
    this.other = other;
  }

  /** Runs the benchmark, or the child process if given a seed. Exits with 1 on a missed target. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length == 1) {
      serve(arguments[0]);
    } else {
      System.exit(measure() ? 0 : 1);
    }
  }

  private static void serve(String seed) throws IOException {
    EventLoopGroup group = TcpTransport.eventLoops(1);
    int port = NettyEcho.serve(group);
    try (Kringle node = Kringle.builder().seeds(seed).startAndWait()) {
      node.services().onLoop().service(ON_LOOP).handle((request, context) -> request);
      node.services().service(ON_A_THREAD).handle((request, context) -> request);
      OtherProcess.serveAs(port + " " + node.id());
    }
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static boolean measure() throws IOException, InterruptedException {
    EventLoopGroup group = TcpTransport.eventLoops(1);
    System.out.println(Machine.describe());
    try (Kringle node = Kringle.builder().startAndWait();
        OtherProcess other = OtherProcess.start(AskBenchmark.class.getName(), node.endpoint())) {
      String[] portAndId = other.firstLine().split(" ", -1);
      int port = Integer.parseInt(portAndId[0]);
      return new AskBenchmark(group, port, node, portAndId[1]).compare();
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private boolean compare() throws InterruptedException {
    netty(new Load(64, WARM_UP));
    kringle(ON_LOOP, new Load(64, WARM_UP));
    kringle(ON_A_THREAD, new Load(64, WARM_UP));
    boolean rateHolds = compare(64, Load.Measured::rate, "requests/s", RATE_TARGET, true);
    boolean latencyHolds =
        compare(1, Load.Measured::medianMicros, "median-us", LATENCY_TARGET, false);
    return rateHolds && latencyHolds;
  }

  private boolean compare(
      int inFlight,
      ToDoubleFunction<Load.Measured> value,
      String unit,
      double target,
      boolean atLeast)
      throws InterruptedException {
    List<Load.Measured> bare = new ArrayList<>();
    List<Load.Measured> ours = new ArrayList<>();
    List<Load.Measured> onThreads = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      bare.add(netty(new Load(inFlight, ROUND)));
      ours.add(kringle(ON_LOOP, new Load(inFlight, ROUND)));
      onThreads.add(kringle(ON_A_THREAD, new Load(inFlight, ROUND)));
      print("netty  ", inFlight, bare.get(round));
      print("kringle", inFlight, ours.get(round));
      print("threads", inFlight, onThreads.get(round));
    }
    double nettys = median(bare, value);
    double kringles = median(ours, value);
    double ratio = kringles / nettys;
    boolean holds = atLeast ? ratio >= target : ratio <= target;
    new ResultLine()
        .add("what=ask in-flight=%d unit=%s", inFlight, unit)
        .add("netty=%.1f kringle=%.1f ratio=%.2f", nettys, kringles, ratio)
        .add("mark=%s%.2f %s", atLeast ? ">=" : "<=", target, holds ? "holds" : "MISSED")
        .add("threads=%.1f", median(onThreads, value))
        .add("netty-cpu-us=%.1f", median(bare, Load.Measured::processorMicros))
        .add("kringle-cpu-us=%.1f", median(ours, Load.Measured::processorMicros))
        .add("threads-cpu-us=%.1f", median(onThreads, Load.Measured::processorMicros))
        .print();
    return holds;
  }

  private static void print(String answerer, int inFlight, Load.Measured measured) {
    System.out.printf(Locale.ROOT, "%s %2d in flight: %s%n", answerer, inFlight, measured);
  }

  private Load.Measured netty(Load load) throws InterruptedException {
    Channel channel = NettyEcho.connect(group, nettyPort, load);
    Load.Measured measured = load.await();
    channel.close().syncUninterruptibly();
    return measured;
  }

  private Load.Measured kringle(String service, Load load) throws InterruptedException {
    return load.drive(node, () -> node.services().askId(other, service, Load.payload(), TIMEOUT));
  }
}
