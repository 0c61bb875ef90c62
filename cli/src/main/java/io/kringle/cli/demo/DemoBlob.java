package io.kringle.cli.demo;

import io.kringle.cli.blobs.BlobClient;
import io.kringle.cli.client.NodeClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/** The step of the demo that stores a blob, pushes it to all nodes and reads it back. */
final class DemoBlob {
  static final int MIB = 8;

  private DemoBlob() {}

  static void run(List<NodeClient> nodes, PrintStream out) throws IOException {
    byte[] content = new byte[MIB << 20];
    new Random(1).nextBytes(content);
    BlobClient source = new BlobClient(nodes.get(0));
    var blob =
        source.put(
            new ByteArrayInputStream(content),
            content.length,
            Optional.of("model"),
            Optional.of(1),
            sent -> {});
    long start = System.nanoTime();
    var pushed =
        source.push(
            "model",
            Optional.empty(),
            result ->
                DemoFailure.unless(
                    result.failure().isEmpty(),
                    result.name() + " did not get the blob: " + result.failure().orElse("")));
    out.printf(
        Locale.ROOT,
        "  %d nodes have all %d pieces after %.1f s%n",
        pushed.nodes(),
        blob.pieces(),
        (System.nanoTime() - start) / 1e9);
    DemoFailure.unless(pushed.nodes() == nodes.size(), "the push did not reach every node");
    try (InputStream copy = new BlobClient(nodes.get(nodes.size() - 1)).open("model")) {
      DemoFailure.unless(Arrays.equals(copy.readAllBytes(), content), "the blob has changed");
    }
  }
}
