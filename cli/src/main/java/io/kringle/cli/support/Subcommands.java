package io.kringle.cli.support;

import picocli.CommandLine;

/** Provides the subcommands of {@code sim}, which the launcher of a checkout builds on demand. */
public interface Subcommands {
  void addTo(CommandLine parent);
}
