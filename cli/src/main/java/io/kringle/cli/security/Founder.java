package io.kringle.cli.security;

import io.kringle.ring.Endpoint;
import java.util.List;
import java.util.stream.Stream;

/**
 * One of the nodes that start a new ring together.
 *
 * @param name the name of the node and of its directory
 * @param ring the address at which other nodes reach it
 * @param http the address at which HTTP clients reach it
 */
record Founder(String name, Endpoint ring, Endpoint http) {
  static final String LOOPBACK = "127.0.0.1";

  /** Returns the hosts of its certificate. With the last two, a tunnel to the node works too. */
  List<String> hosts() {
    return Stream.of(ring.host(), "localhost", LOOPBACK).distinct().toList();
  }

  String url() {
    return "https://" + http;
  }

  /**
   * Returns where the node listens for one of its addresses. On the node's own machine, its name
   * often resolves to loopback, and a public address may belong to a router.
   */
  static Endpoint listening(Endpoint at) {
    return isLoopback(at) ? at : new Endpoint("0.0.0.0", at.port());
  }

  static boolean isLoopback(Endpoint at) {
    return at.host().matches("localhost|127(\\.\\d+){3}|::1");
  }
}
