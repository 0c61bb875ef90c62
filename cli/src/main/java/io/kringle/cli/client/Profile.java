package io.kringle.cli.client;

import io.kringle.cli.support.CommandFailure;
import io.kringle.cli.support.TerminalEscapes;
import io.kringle.common.io.FileFailures;
import io.kringle.common.io.TextInput;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * A file with the values of {@code --node}, {@code --ca} and {@code --token-file} for one ring, and
 * the place of its ring key, as Java properties. Its paths are relative to the file.
 */
record Profile(
    Path file,
    List<URI> nodes,
    Optional<Path> ca,
    Optional<Path> tokenFile,
    Optional<Path> ringKey) {
  private static final List<String> KEYS = List.of("node", "ca", "token-file", "ring-key");

  static Profile read(Path file) {
    Properties values = new Properties();
    try (Reader text = TextInput.reader(file)) {
      values.load(text);
      // The keys are not quoted: the file may be a token that was given by mistake.
      if (!values.containsKey("node") || !KEYS.containsAll(values.stringPropertyNames())) {
        throw CommandFailure.usage(
            file
                + " is not a profile: it must set node, and may set only ca, token-file and"
                + " ring-key too");
      }
      Path real = file.toRealPath();
      Optional<Path> ca = path(real, values, "ca");
      return new Profile(
          file,
          NodeTarget.addresses(values.getProperty("node")).stream()
              .map(address -> NodeTarget.url(address, ca))
              .toList(),
          ca,
          path(real, values, "token-file"),
          path(real, values, "ring-key"));
    } catch (IOException | IllegalArgumentException unreadable) {
      String reason =
          unreadable instanceof IOException ? FileFailures.explain(unreadable) : "it is malformed";
      throw CommandFailure.usage("cannot read the profile " + file + ": " + reason);
    }
  }

  private static Optional<Path> path(Path profile, Properties values, String key) {
    return Optional.ofNullable(values.getProperty(key))
        .map(text -> profile.resolveSibling(text.strip()));
  }

  /** Returns the node that a URL, {@code host:port} or host names, if it is one of this profile. */
  Optional<URI> find(String address) {
    List<URI> matching =
        nodes.stream()
            .filter(node ->
                address.equalsIgnoreCase(node.toString())
                    || address.equalsIgnoreCase(node.getAuthority())
                    || address.equalsIgnoreCase(node.getHost()))
            .toList();
    if (matching.size() > 1) {
      throw CommandFailure.usage(
          "'%s' stands for several nodes, %s: add the port"
              .formatted(TerminalEscapes.text(address), matching));
    }
    return matching.stream().findFirst();
  }
}
