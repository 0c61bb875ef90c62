package io.kringle.node.formats;

/**
 * Thrown for data that has none of the known formats, or several. The message completes a sentence
 * that begins with the name of a directory or file.
 */
final class UnknownFormatException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private UnknownFormatException(String message) {
    super(message);
  }

  /** Describes a part that cannot be decoded, such as "a log entry". */
  static UnknownFormatException unreadable(String part) {
    return new UnknownFormatException(
        ("is labelled as format 1, but %s has neither format 1 (commit e969cad4) nor format 2"
                + " (commit 44508c41b). Another build of 0.6.0 or an earlier version has written"
                + " it: copy the data with that build and your own program")
            .formatted(part));
  }

  static UnknownFormatException mixed() {
    return new UnknownFormatException(
        "mixes data of format 1 with data of a later format: use a copy that only one version has"
            + " written");
  }
}
