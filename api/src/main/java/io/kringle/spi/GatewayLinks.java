package io.kringle.spi;

import io.kringle.Registration;
import io.kringle.RingClient;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Connects a node's HTTP gateway with those of the other members. Thread-safe. */
public interface GatewayLinks {
  /** The gateway of this node. Its methods run on the event loop, and must not block. */
  interface Gateway {
    /** Handles what the gateway of another member has {@linkplain #ask asked}. Never fails. */
    CompletionStage<byte[]> handle(byte[] request);

    /** Returns the URL of the gateway, given the host at which other nodes reach this one. */
    String url(String host);

    /** Describes each connected program that finishes none of its work, in one line. */
    List<String> stalledPrograms();
  }

  /** Connects this node's gateway, once it listens. */
  void open(Gateway gateway);

  /** Returns the current id of this node. */
  String self();

  /**
   * Passes up to 950 KiB to the gateway of a member, and returns its response.
   *
   * @return fails with {@code NOT_FOUND} if no running member has this id and a gateway, with
   *     {@code UNAVAILABLE} in the first ten seconds after it fell silent, and with {@code TIMEOUT}
   *     after five seconds
   */
  CompletionStage<byte[]> ask(String member, byte[] request);

  /** Returns the URLs of the members that respond and serve HTTP, sorted. */
  CompletionStage<List<String>> urls();

  /**
   * Lists a program among the ring's clients, until all its registrations are closed. Programs with
   * the same description count as one.
   */
  Registration addProgram(RingClient program);
}
