package io.kringle.cli.worker;

import io.kringle.cli.client.TokenResolver;
import java.util.HashMap;
import java.util.Map;

/** Builds the environment of a worker's program: the user's own, minus the access token. */
public final class CommandEnvironment {
  /**
   * The {@code kringle} script saves each variable that it may overwrite under this prefix: {@code
   * =VALUE} if it was set, and the empty string if it was not.
   */
  private static final String SAVED = "KRINGLE_SAVED_";

  private CommandEnvironment() {}

  /**
   * Turns a copy of this process's environment into that of a command. Unchanged variables are not
   * rewritten, so they keep bytes that are not UTF-8.
   *
   * @param added the variables that describe the task or request
   * @throws CommandRun.FailedException if one of them cannot be passed to a process
   */
  static void prepare(Map<String, String> environment, Map<String, String> added)
      throws CommandRun.FailedException {
    restore(environment);
    for (Map.Entry<String, String> variable : added.entrySet()) {
      if (variable.getValue().indexOf('\0') >= 0) {
        throw new CommandRun.FailedException(
            "cannot start the command: $" + variable.getKey() + " cannot contain a NUL character");
      }
      environment.put(variable.getKey(), variable.getValue());
    }
  }

  /** Undoes the changes of the {@code kringle} script, and removes the access token. */
  public static void restore(Map<String, String> environment) {
    for (Map.Entry<String, String> saved : new HashMap<>(environment).entrySet()) {
      if (saved.getKey().startsWith(SAVED)) {
        environment.remove(saved.getKey());
        restore(environment, saved.getKey().substring(SAVED.length()), saved.getValue());
      }
    }
    environment.remove(TokenResolver.VARIABLE);
    environment.remove(TokenResolver.PROFILE_VARIABLE);
  }

  private static void restore(Map<String, String> environment, String name, String saved) {
    if (saved.isEmpty()) {
      environment.remove(name);
    } else if (!saved.substring(1).equals(environment.get(name))) {
      environment.put(name, saved.substring(1));
    }
  }
}
