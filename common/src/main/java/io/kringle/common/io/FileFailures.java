package io.kringle.common.io;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Optional;

/**
 * Explains why a file cannot be used. The JDK reports the most common causes only by the class of
 * an exception, whose message is then just the name of the file.
 */
public final class FileFailures {
  /** On Linux, each write to this device fails with ENOSPC. */
  private static final File ALWAYS_FULL = new File("/dev/full");

  private FileFailures() {}

  /** Returns one line for an operator, without the name of an exception. */
  public static String explain(Throwable failure) {
    Throwable cause = failure.getCause();
    String message = failure.getMessage();
    if (failure instanceof FileSystemException refused) {
      return explainRefusal(refused);
    } else if (failure instanceof CharacterCodingException) {
      return "the text has an invalid encoding";
    } else if (cause != null && (message == null || message.equals(cause.toString()))) {
      return explain(cause);
    }
    return message == null ? "unknown error" : message.lines().findFirst().orElse("");
  }

  /**
   * Returns whether the message of an exception reports a full disk or quota. Java exposes these
   * errors only as text, which Linux translates into the language of the process. A full quota is
   * recognized only in English.
   */
  public static boolean reportsFullDisk(String message) {
    return message.contains("No space left")
        || message.contains("quota exceeded")
        || translatedFullDisk().filter(message::contains).isPresent();
  }

  /** Returns the part of a message that tells an operator how to let this process use a file. */
  public static String accessAdvice() {
    // The JDK reports "?" for a user id without a name, as in some containers.
    String user = System.getProperty("user.name", "?");
    return "give %s access with chown or chmod"
        .formatted(user.equals("?") ? "the user of this process" : "the user " + user);
  }

  private static Optional<String> translatedFullDisk() {
    if (!ALWAYS_FULL.exists()) {
      return Optional.empty();
    }
    try (OutputStream full = new FileOutputStream(ALWAYS_FULL)) {
      full.write(0);
      return Optional.empty();
    } catch (FileNotFoundException cannotOpen) {
      return Optional.empty();
    } catch (IOException noSpace) {
      return Optional.ofNullable(noSpace.getMessage());
    }
  }

  private static String explainRefusal(FileSystemException failure) {
    String file = failure.getFile();
    return switch (failure) {
      case NoSuchFileException _ -> "there is no file " + file;
      case AccessDeniedException _ -> "permission denied for " + file + "; " + accessAdvice();
      case FileAlreadyExistsException _ -> file + " already exists";
      case NotDirectoryException _ -> file + " is not a directory";
      case DirectoryNotEmptyException _ -> file + " is not empty";
      default -> failure.getReason() == null ? "cannot use " + file : failure.getReason();
    };
  }
}
