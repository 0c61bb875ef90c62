package io.kringle.storage.rocks;

import io.kringle.common.io.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;

/**
 * Loads RocksDB's native library. By default RocksDB unpacks 17 MB into the temporary directory,
 * and a killed process leaves them behind. This class unpacks the library into the data directory,
 * and deletes it as soon as it is loaded.
 */
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  static synchronized void load(Path directory) throws IOException {
    if (loaded) {
      return;
    }
    Path unpacked = Files.createDirectories(directory.resolve("native"));
    try {
      NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
      loaded = true;
    } finally {
      FileTrees.delete(unpacked);
    }
  }
}
