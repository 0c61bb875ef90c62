package io.kringle.bench.report;

import java.util.List;
import java.util.stream.Stream;

/**
 * The conditions under which a benchmark compares Kringle with other systems: where the clients
 * run, how durable a write is, and whether traffic is encrypted. Only systems of one set-up are
 * compared.
 */
public enum Setup {
  DEFAULT("The default: a client and three servers, with TLS. Writes survive a power failure."),
  UNSYNCED("A client and three servers, with TLS. Writes survive a crash of all processes."),
  EMBEDDED("Three members inside the application, without TLS. Data is only in memory.");

  final String description;

  Setup(String description) {
    this.description = description;
  }

  /** Returns the systems that run this way, of which the first is Kringle. */
  public List<Contender> contenders() {
    return Stream.of(Contender.values()).filter(system -> system.setup == this).toList();
  }

  List<Contender> rivals() {
    return contenders().stream().skip(1).toList();
  }
}
