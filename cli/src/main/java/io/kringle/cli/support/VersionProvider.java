package io.kringle.cli.support;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** Provides the text of {@code --version} from {@code version.properties}. */
public final class VersionProvider implements IVersionProvider {
  /** The commit of a build that the launcher script did not start. */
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
