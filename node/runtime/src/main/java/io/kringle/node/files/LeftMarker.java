package io.kringle.node.files;

import io.kringle.node.spi.ApiFailures;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code left.txt}, which keeps a member that an operator has removed from rejoining when
 * a supervisor restarts its process. It is written only after the node has handed over its data.
 */
public record LeftMarker(Path directory) {
  private static final String TEXT =
      "This node has left its ring permanently. Delete this file to let it join as a new member.\n";

  private Path file() {
    return directory.resolve("left.txt");
  }

  /** Returns whether the node has left. */
  public boolean exists() {
    return Files.exists(file());
  }

  void write() {
    NodeFiles.write(file(), TEXT);
  }

  void refuseIfPresent() {
    if (exists()) {
      throw ApiFailures.cannotStart(
          "this node has left its ring and does not rejoin by itself: disable its service, or to let it join as a new member, delete %s"
              .formatted(file()));
    }
  }
}
