package io.kringle.cli;

import io.kringle.cli.support.Exit;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code completion SHELL}: prints what has a shell complete commands and options. */
@Command(
    name = "completion",
    description = {
      "Print a script that has a shell complete commands and options.",
      "Bash: source <(kringle completion bash). Zsh: source <(kringle completion zsh)."
    },
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Callable<Integer> {
  /** The shells that the script is for; it finds out itself which of them reads it. */
  enum Shell {
    /** GNU Bash. */
    BASH,
    /** Zsh, by its bashcompinit. */
    ZSH
  }

  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  private Shell shell = Shell.BASH;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    System.out.print("# Completion of kringle for " + shell.name().toLowerCase(Locale.ROOT) + "\n");
    System.out.print(AutoComplete.bash("kringle", spec.root().commandLine()));
    return Exit.DONE;
  }
}
