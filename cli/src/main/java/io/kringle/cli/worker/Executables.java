package io.kringle.cli.worker;

import io.kringle.cli.support.CommandFailure;
import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Stream;

/** Checks that a program exists, by searching as the operating system would. */
public final class Executables {
  private Executables() {}

  /** Throws a usage error if the program cannot be run. */
  public static void require(String program) {
    String path = System.getenv("PATH");
    if (File.separatorChar != '/') {
      return; // Windows searches more directories and extensions.
    }
    if (program.contains("/")) {
      requireAny(Stream.of(new File(program)), program, "it is not an executable file");
    } else if (path != null) {
      requireAny(
          Arrays.stream(path.split(":", -1))
              .map(folder -> new File(folder.isEmpty() ? "." : folder, program)),
          program,
          "there is no such program in PATH");
    }
  }

  /** Explains a failed start. The system also reports a missing interpreter as a missing file. */
  public static CommandFailure cannotStart(String program, IOException cause) {
    return CommandFailure.failed(
        ("cannot start '%s'; if it is a script, check that its first line names an installed"
                + " interpreter, and has no Windows line ending (%s)")
            .formatted(program, cause.getMessage()));
  }

  private static void requireAny(Stream<File> files, String program, String reason) {
    if (files.noneMatch(file -> file.isFile() && file.canExecute())) {
      throw CommandFailure.usage("cannot run '" + program + "': " + reason);
    }
  }
}
