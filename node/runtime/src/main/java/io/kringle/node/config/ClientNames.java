package io.kringle.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the name of a client that has none configured. */
public final class ClientNames {
  private static final int MAX_LENGTH = 64;

  private ClientNames() {}

  /**
   * Returns a valid name that tells the copies of an application apart.
   *
   * @param application the name of the application; may be empty
   * @return empty if neither the application nor the host has a name
   */
  public static String of(String application) {
    return of(application, hostName());
  }

  /** The name of a pod usually starts with that of its application, and ends with a unique part. */
  static String of(String application, String host) {
    boolean isImplied = host.startsWith(application);
    String name = isImplied ? host : host.isEmpty() ? application : application + ":" + host;
    String valid = name.replaceAll("[^A-Za-z0-9._=:-]", "-");
    int half = MAX_LENGTH / 2 - 1;
    return valid.length() <= MAX_LENGTH
        ? valid
        : valid.substring(0, half) + ".." + valid.substring(valid.length() - half);
  }

  /** Avoids {@code InetAddress.getLocalHost}, which may wait seconds for a name server. */
  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException notLinux) {
      return Stream.of("HOSTNAME", "COMPUTERNAME")
          .flatMap(variable -> Optional.ofNullable(System.getenv(variable)).stream())
          .findFirst()
          .orElse("");
    }
  }
}
