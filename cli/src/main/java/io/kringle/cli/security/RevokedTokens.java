package io.kringle.cli.security;

import io.kringle.cli.support.Terminal;

/** Warns the operator after a command that may have undone the revocation of access tokens. */
public final class RevokedTokens {
  private RevokedTokens() {}

  /** Prints the warning to standard error. */
  public static void warn() {
    Terminal.noteWrapped(
        "kringle: warning: ",
        "revoked tokens may have come back: check 'kringle token list', and revoke them"
            + " again");
  }
}
