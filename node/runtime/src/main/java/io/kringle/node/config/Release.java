package io.kringle.node.config;

import io.kringle.RingMember;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Provides the version of Kringle that this JVM runs. */
public final class Release {

  /** Stands for a version that is not known. */
  public static final String UNKNOWN = RingMember.UNKNOWN_VERSION;

  /** The version that the build recorded. */
  public static final String VERSION = read();

  private Release() {}

  private static String read() {
    Properties build = new Properties();
    try (InputStream in =
        Release.class.getResourceAsStream("/io/kringle/node/version.properties")) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return build.getProperty("version", UNKNOWN);
  }
}
