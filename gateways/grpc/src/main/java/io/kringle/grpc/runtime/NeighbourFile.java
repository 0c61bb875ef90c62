package io.kringle.grpc.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.kringle.common.io.AtomicFile;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.Logs;
import io.kringle.grpc.GrpcSettings;
import io.kringle.grpc.mesh.MeshAddress;
import io.kringle.ring.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Stores the mesh neighbours in the data directory, as lines of {@code NAME TARGET}. The file is a
 * hint: if it is damaged, the node starts with its seeds.
 */
final class NeighbourFile {
  private static final Logger LOG = Logs.get(NeighbourFile.class);

  private final Optional<Path> file;
  private final Predicate<Endpoint> mayDial;
  private List<MeshAddress> written = List.of();

  NeighbourFile(Optional<Path> data, Predicate<Endpoint> mayDial) {
    file = data.map(directory -> directory.resolve("mesh-neighbours"));
    this.mayDial = mayDial;
  }

  /** Returns the stored neighbours that the current settings permit. */
  List<MeshAddress> read() {
    List<MeshAddress> found = new ArrayList<>();
    if (file.filter(Files::exists).isPresent()) {
      try {
        for (String line : Files.readAllLines(file.orElseThrow())) {
          int space = line.indexOf(' ');
          Endpoint target = GrpcSettings.dialable(line.substring(space + 1));
          Endpoint name = space < 0 ? target : GrpcSettings.dialable(line.substring(0, space));
          if (mayDial.test(target)) {
            found.add(new MeshAddress(name, target));
          }
        }
      } catch (IOException | IllegalArgumentException damaged) {
        LOG.warn("ignoring the rest of {}: {}", file.orElseThrow(), FileFailures.explain(damaged));
      }
    }
    return found;
  }

  /** Replaces the file if the neighbours have changed. */
  void write(List<MeshAddress> neighbours) {
    if (file.isEmpty() || neighbours.equals(written)) {
      return;
    }
    written = neighbours;
    try {
      String lines =
          neighbours.stream().map(n -> n.name() + " " + n.target() + "\n").collect(joining());
      AtomicFile.write(file.get(), lines.getBytes(UTF_8));
    } catch (IOException failure) {
      LOG.warn(
          "cannot store the mesh neighbours in {}: {}", file.get(), FileFailures.explain(failure));
    }
  }
}
