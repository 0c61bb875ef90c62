package io.kringle.cli.support;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** What was built, as the build wrote it down in {@code version.properties}. */
public final class VersionProvider implements IVersionProvider {
  /** What a build without the kringle script writes. */
  private static final String NO_COMMIT = "-";

  private static final String RESOURCE = "/io/kringle/cli/version.properties";

  @Override
  public String[] getVersion() throws IOException {
    Properties built = new Properties();
    try (InputStream in = VersionProvider.class.getResourceAsStream(RESOURCE)) {
      if (in != null) {
        built.load(in);
      }
    }
    String commit = built.getProperty("commit", NO_COMMIT);
    return new String[] {
      "Kringle "
          + built.getProperty("version", "unknown")
          + (commit.equals(NO_COMMIT) ? "" : " (" + commit + ")")
    };
  }
}
