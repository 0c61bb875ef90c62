package io.kringle.bench;

import io.kringle.ring.Endpoint;
import io.kringle.testkit.FreeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A host name that a benchmark's nodes advertise, and that one process can stop resolving. */
final class PrivateName {
  private static final String NAME = "members.test";
  private static final String HOSTS_FILE = "jdk.net.hosts.file";

  private PrivateName() {}

  /** Makes this process resolve the name. Must precede its first use of the network. */
  static void install() throws IOException {
    Path hosts = Files.createTempFile("kringle-hosts", "");
    hosts.toFile().deleteOnExit();
    System.setProperty(HOSTS_FILE, hosts.toString());
    setVisible(true);
  }

  /** Sets whether this process resolves the name. Open connections continue. */
  static void setVisible(boolean isVisible) throws IOException {
    Files.writeString(
        Path.of(System.getProperty(HOSTS_FILE)), isVisible ? "127.0.0.1 " + NAME : "");
  }

  static boolean isInstalled() {
    return System.getProperty(HOSTS_FILE) != null;
  }

  static boolean isUsedBy(List<String> settings) {
    return settings.stream().anyMatch(setting -> setting.contains(NAME));
  }

  /** Returns the settings of a member that advertises the name. */
  static List<String> settings() {
    String listen = FreeAddresses.one();
    return List.of("listen=" + listen, "advertise=" + NAME + ":" + Endpoint.parse(listen).port());
  }

  /** Returns the address that an advertised endpoint stands for. */
  static String address(String advertised) {
    return advertised.replace(NAME, "127.0.0.1");
  }
}
