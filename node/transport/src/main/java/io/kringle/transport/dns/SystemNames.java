package io.kringle.transport.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Asks the name service of the system for current addresses, and blocks meanwhile.
 *
 * <p>The JDK caches answers for 30 s and failures for 10 s, and a library must not change that for
 * its application. But the cache tells upper from lower case, and DNS does not (RFC 4343). So a
 * name is spelled differently in each second. Hosts files are read directly, because some of their
 * readers, such as the JDK's, do compare the case.
 */
final class SystemNames {
  /** Limits the entries that one name takes in the JDK's cache, even if they never expire. */
  private static final int MAX_VARIED_LETTERS = 10;

  private static final Path SYSTEM_HOSTS = Path.of("/etc/hosts");

  private SystemNames() {}

  static List<InetAddress> lookUp(String host) throws UnknownHostException {
    String replacement = System.getProperty("jdk.net.hosts.file");
    List<InetAddress> listed =
        HostsFile.addresses(replacement == null ? SYSTEM_HOSTS : Path.of(replacement), host);
    if (!listed.isEmpty()) {
      return listed;
    } else if (replacement != null) {
      throw new UnknownHostException("not in " + replacement);
    }
    try {
      long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
      return List.of(InetAddress.getAllByName(spelling(host, second)));
    } catch (UnknownHostException unknown) {
      // Some name services, such as older versions of Docker's, know only the exact spelling.
      return List.of(InetAddress.getAllByName(host));
    }
  }

  /** Returns the host with the case of its first letters inverted by the bits of a number. */
  static String spelling(String host, long number) {
    char[] characters = host.toCharArray();
    int letters = 0;
    for (int i = 0; i < characters.length && letters < MAX_VARIED_LETTERS; i++) {
      char c = characters[i];
      boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
      if (isLetter && ((number >>> letters++) & 1) == 1) {
        characters[i] = (char) (c ^ ('a' ^ 'A'));
      }
    }
    return new String(characters);
  }
}
