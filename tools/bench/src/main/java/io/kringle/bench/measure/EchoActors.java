package io.kringle.bench.measure;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletionStage;

/** Another system's cluster of three nodes with an echoing actor per key, for a benchmark. */
public interface EchoActors extends Closeable {
  /** Starts the members, and waits until they have formed a cluster. */
  interface Starter {
    EchoActors start() throws IOException, InterruptedException;
  }

  String version();

  /** Sends a payload to the actor of a key, which replies with it. */
  CompletionStage<?> ask(String key, byte[] payload);
}
