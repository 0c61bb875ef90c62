package io.kringle.common.io;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Tells which C library the machine has. */
public final class Libc {
  private Libc() {}

  /** With musl, the attempt to load a library that is built for glibc may crash the JVM. */
  public static boolean isMusl() {
    return Stream.of("/lib/ld-musl-x86_64.so.1", "/lib/ld-musl-aarch64.so.1")
        .map(Path::of)
        .anyMatch(Files::exists);
  }
}
