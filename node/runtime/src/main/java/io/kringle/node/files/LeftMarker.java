package io.kringle.node.files;

import io.kringle.node.config.NodeConfig;
import io.kringle.node.spi.ApiFailures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file that keeps a member that an operator has removed from rejoining when a supervisor
 * restarts its process: {@code kringle.leave-marker}, or else {@code left.txt} in the data
 * directory. It is written only after the node has handed over its data. A client has none.
 */
public record LeftMarker(NodeConfig config) {
  private static final String TEXT =
      "This node has left its ring permanently. Delete this file to let it join as a new member.\n";

  private Optional<Path> file() {
    return config
        .leaveMarker()
        .or(() -> config.data().map(directory -> directory.resolve("left.txt")))
        .filter(any -> !config.client());
  }

  /** Returns whether the node has left, and its starts therefore fail. */
  public boolean refusesStart() {
    return config.leaveMarker().isEmpty() && file().filter(Files::exists).isPresent();
  }

  /** Returns whether the node has left, and therefore runs without joining a ring. */
  public boolean meansStandby() {
    return config.leaveMarker().isPresent() && file().filter(Files::exists).isPresent();
  }

  /** Records that the node has left. */
  public void write() {
    file().ifPresent(file -> NodeFiles.write(file, TEXT));
  }

  /** Throws if the node must not start, or could not record a leave. */
  public void check() {
    if (refusesStart()) {
      throw ApiFailures.cannotStart(
          "this node has left its ring and does not rejoin by itself: disable its service, or to let it join as a new member, delete %s"
              .formatted(file().orElseThrow()));
    }
    Optional<Path> marker = config.leaveMarker();
    boolean isWritable =
        marker
            .map(file -> file.toAbsolutePath().getParent())
            .filter(Files::isDirectory)
            .filter(Files::isWritable)
            .isPresent();
    if (marker.isPresent() && (!isWritable || Files.isDirectory(marker.get()))) {
      throw ApiFailures.cannotStart(
          "kringle.leave-marker must name a file in a writable directory, was " + marker.get());
    }
  }
}
