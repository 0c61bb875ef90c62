package io.kringle.storage.rocks;

import io.kringle.common.io.FileFailures;
import io.kringle.common.io.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;

/**
 * Loads RocksDB's native library. By default RocksDB unpacks 17 MB into the temporary directory,
 * and a killed process leaves them behind. This class unpacks the library into the data directory,
 * and deletes it as soon as it is loaded. It uses the temporary directory only if the data
 * directory is mounted with {@code noexec}.
 */
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  static synchronized void load(Path directory) throws IOException {
    if (loaded || tryLoad(Files.createDirectories(directory.resolve("native")))) {
      return;
    }
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    String problem = "is mounted with noexec too: mount one of them with exec";
    try {
      if (tryLoad(Files.createTempDirectory(temporary, "kringle-native-"))) {
        return;
      }
    } catch (IOException unusable) {
      problem = "cannot be used (" + FileFailures.explain(unusable) + "): correct that";
    }
    throw new IOException(
        ("the native library of RocksDB cannot run there, because the file system is mounted with"
                + " noexec, and the temporary directory %s %s, or name"
                + " another directory with the JVM option -Djava.io.tmpdir (in KRINGLE_JAVA_OPTS)")
            .formatted(temporary, problem));
  }

  /** Deletes the directory afterwards. Returns false if its file system runs no programs. */
  private static boolean tryLoad(Path unpacked) throws IOException {
    try {
      NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
      loaded = true;
    } catch (UnsatisfiedLinkError refused) {
      Path probe = Files.createTempFile(unpacked, "probe", "");
      if (probe.toFile().setExecutable(true) && Files.isExecutable(probe)) {
        throw new IOException(
            "the system does not load the native library of RocksDB (%s): install libstdc++, and check that no security policy forbids it"
                .formatted(refused.getMessage()),
            refused);
      }
    } finally {
      FileTrees.delete(unpacked);
    }
    return loaded;
  }
}
