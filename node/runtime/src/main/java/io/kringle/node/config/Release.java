package io.kringle.node.config;

import io.kringle.RingMember;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Provides the version of Kringle that this JVM runs, and the format of its data. */
public final class Release {

  /** Stands for a version that is not known. */
  public static final String UNKNOWN = RingMember.UNKNOWN_VERSION;

  /** The version that the build recorded. */
  public static final String VERSION = read();

  /** The format of the data directories and backups that this version writes. */
  public static final int FORMAT = 6;

  private Release() {}

  /** Describes a format that this version cannot read, and the way out. */
  public static String unknownFormat(int format) {
    String remedy =
        format > FORMAT
            ? "a newer version has written it, so use that version or a later one"
            : "no released version has written it, so copy the data with the build that has";
    return "format %d, but Kringle %s reads formats 1 to %d: %s"
        .formatted(format, VERSION, FORMAT, remedy);
  }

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
