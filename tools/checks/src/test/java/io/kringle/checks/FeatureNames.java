package io.kringle.checks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the features caches and leases in the identifiers, comments and strings of a file. */
final class FeatureNames {

  /** "Cache" alone is the general technique. */
  private static final Pattern NAMES = Pattern.compile("\\b(caches|near cache|leases?)\\b");

  /** The files that deal with the lease under which a Raft leader serves reads. */
  private static final Pattern READ_LEASE =
      Pattern.compile(
          ".*\\b(raft.\\w+|ArcLeader|LogMessage|ElectionMessage|ReplicationConfig)[.]java");

  private FeatureNames() {}

  static List<String> in(Path file) throws IOException {
    String words =
        Files.readString(file)
            .replaceAll("(?<=[a-z])(?=[A-Z])|[\\s*_]+", " ")
            .toLowerCase(Locale.ROOT);
    boolean hasReadLease = READ_LEASE.matcher(file.toString()).matches();
    return NAMES
        .matcher(words)
        .results()
        .map(MatchResult::group)
        .filter(name -> !(hasReadLease && name.equals("lease")))
        .toList();
  }
}
