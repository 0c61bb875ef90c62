package io.kringle.node.hosts;

import io.kringle.Names;
import io.kringle.common.SettingRules;
import io.kringle.node.spi.MemberSettings;
import java.util.Optional;

/**
 * How a node describes itself as a host.
 *
 * @param applicationVersion the version of the code that it runs for its names
 */
public record HostSettings(Optional<String> applicationVersion) {
  /** Checks that the version has the form of a name. */
  public HostSettings {
    applicationVersion.ifPresent(text ->
        SettingRules.require(
            MemberSettings.isWord(text),
            "application-version",
            "must have 1 to 64 letters, digits or . _ = : -",
            Names.abbreviate(text)));
  }
}
