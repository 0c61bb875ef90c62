package io.kringle.node.config;

/** Signals that the settings need a module that is not on the class path. */
public final class MissingArtifactException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String problem;
  private final String remedy;

  MissingArtifactException(String problem, String remedy) {
    super(problem + ": " + remedy);
    this.problem = problem;
    this.remedy = remedy;
  }

  /** Returns the part of the message that names the setting and the module. */
  public String problem() {
    return problem;
  }

  /** Returns the part of the message that names the artifact to add, and the alternative. */
  public String remedy() {
    return remedy;
  }
}
