package io.kringle.cli;

import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a shell completion script. */
@Command(
    name = "completion",
    description = {
      "Print a shell completion script.",
      "Bash: source <(kringle completion bash). Zsh: source <(kringle completion zsh)."
    })
final class CompletionCommand implements Runnable {
  /** The supported shells. Both get the same script, which Zsh runs with bashcompinit. */
  enum Shell {
    BASH,
    ZSH
  }

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  private Shell shell = Shell.BASH;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    System.out.print("# Completion of kringle for " + shell.name().toLowerCase(Locale.ROOT) + "\n");
    System.out.print(AutoComplete.bash("kringle", spec.root().commandLine()));
  }
}
