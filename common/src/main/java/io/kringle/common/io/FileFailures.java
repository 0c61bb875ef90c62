package io.kringle.common.io;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Explains why a file cannot be used. The JDK reports the most common causes only by the class of
 * an exception, whose message is then just the name of the file.
 */
public final class FileFailures {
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

  private static String explainRefusal(FileSystemException failure) {
    String file = failure.getFile();
    if (failure instanceof NoSuchFileException) {
      return "there is no file " + file;
    } else if (failure instanceof AccessDeniedException) {
      return "permission denied for " + file;
    } else if (failure instanceof FileAlreadyExistsException) {
      return file + " already exists";
    } else if (failure instanceof NotDirectoryException) {
      return file + " is not a directory";
    } else if (failure instanceof DirectoryNotEmptyException) {
      return file + " is not empty";
    }
    return failure.getReason() == null ? "cannot use " + file : failure.getReason();
  }
}
