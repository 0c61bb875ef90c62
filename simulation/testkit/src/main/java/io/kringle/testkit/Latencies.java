package io.kringle.testkit;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A pure function that gives the network latency between two locations in a simulation. Nodes are
 * located by the order of their first start, counted from 0, and keep their location across
 * restarts.
 */
@FunctionalInterface
public interface Latencies {

  /** Returns the one-way latency in nanoseconds, without jitter. */
  long oneWay(int from, int to);

  /**
   * Returns symmetric latencies between random points in a square with sides of 134 ms. The mean
   * one-way latency is 70 ms.
   */
  static Latencies euclid(long seed) {
    return new EuclideanLatencies(seed);
  }

  /**
   * Reads a square matrix of numbers separated by white space. Number j in line i is the
   * <em>round-trip</em> time from i to j in milliseconds. If there are more locations than lines,
   * the lines are reused; locations that share a line are half a millisecond apart.
   *
   * @throws IOException if the file is unreadable or malformed; the message names the line
   */
  static Latencies matrix(Path file) throws IOException {
    return MeasuredLatencies.read(file);
  }
}
