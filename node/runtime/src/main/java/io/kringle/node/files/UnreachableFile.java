package io.kringle.node.files;

import io.kringle.ring.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Remembers in {@code unreachable.txt} that other nodes could not connect to this one, so that it
 * keeps its role after a restart. The first line is the address, and the second the reason.
 */
public record UnreachableFile(Path directory) {
  public Path path() {
    return directory.resolve("unreachable.txt");
  }

  /** Returns the reason, unless the file is missing, unreadable or about another address. */
  public Optional<String> read(Endpoint address) {
    String prefix = address + "\n";
    try {
      return Optional.of(Files.readString(path()))
          .filter(text -> text.startsWith(prefix))
          .map(text -> text.substring(prefix.length()).strip());
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /** Writes the file, or throws a {@link io.kringle.KringleException} that names it. */
  public void write(Endpoint address, String reason) {
    NodeFiles.write(path(), address + "\n" + reason + "\n");
  }
}
