package io.kringle.testkit;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs an application in a JVM of its own, so that a test can choose its class path.
 *
 * <p>A class loader is no substitute. It would load Netty's native library a second time, and when
 * that copy is garbage collected, it unregisters the native methods of this JVM's Netty.
 */
public final class ChildApplication {
  public static final List<String> CLASS_PATH =
      List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));

  private ChildApplication() {}

  /**
   * Returns the runtime class path that Maven has resolved for a module, and the directory of an
   * application.
   *
   * @param module a folder of the checkout whose pom writes {@code target/runtime-classpath.txt}
   */
  public static List<String> runtimeClassPath(String module, Class<?> main)
      throws IOException, URISyntaxException {
    Path target = Checkout.root().resolve(module).resolve("target");
    String resolved = Files.readString(target.resolve("runtime-classpath.txt")).strip();
    List<String> classPath = new ArrayList<>(List.of(resolved.split(File.pathSeparator, -1)));
    classPath.add(target.resolve("classes").toString());
    classPath.add(
        Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    return classPath;
  }

  /** Asserts that the application exits normally, and returns the lines of its output. */
  public static List<String> run(List<String> classPath, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    return run(List.of(), classPath, main, arguments);
  }

  /** Like {@link #run(List, Class, String...)}, with further options for the JVM. */
  public static List<String> run(
      List<String> options, List<String> classPath, Class<?> main, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, classPath)));
    command.addAll(options);
    command.add(main.getName());
    command.addAll(List.of(arguments));
    Path log = Files.createTempFile(main.getSimpleName(), ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean hasExited = process.waitFor(Await.millis(), TimeUnit.MILLISECONDS);
      String output = Files.readString(log);
      if (!hasExited || process.exitValue() != 0) {
        throw new AssertionError((hasExited ? "failed" : "has not exited") + " after: " + output);
      }
      return output.lines().toList();
    } finally {
      process.destroyForcibly();
      Files.delete(log);
    }
  }
}
