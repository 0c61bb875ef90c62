package io.kringle.spring;

import io.kringle.node.config.MissingArtifactException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Shows the artifact to add in Spring Boot's report of a failed start, instead of a stack trace.
 */
final class MissingArtifactAnalyzer extends AbstractFailureAnalyzer<MissingArtifactException> {
  @Override
  protected FailureAnalysis analyze(Throwable failure, MissingArtifactException cause) {
    return new FailureAnalysis(
        "Kringle cannot start: " + cause.problem() + ".", "Either " + cause.remedy() + ".", cause);
  }
}
