package io.kringle.beside;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a PostgreSQL server with its default settings for one benchmark. */
final class Postgres implements AutoCloseable {
  /** PostgreSQL does not run as root; this is the number of {@code nobody}. */
  private static final String NOBODY = "65534";

  private static final int MAX_CONNECTIONS = 200;
  private static final int TIMEOUT_SECONDS = 30;
  private static final long LOOK_EVERY_MILLIS = 100;

  /** As the library documents it. */
  private static final List<String> TABLE =
      List.of(
          """
          create table scheduled_tasks (
            task_name text not null,
            task_instance text not null,
            task_data bytea,
            execution_time timestamptz not null,
            picked boolean not null,
            picked_by text,
            last_success timestamptz,
            last_failure timestamptz,
            consecutive_failures int,
            last_heartbeat timestamptz,
            version bigint not null,
            priority smallint,
            primary key (task_name, task_instance))
          """,
          "create index on scheduled_tasks (execution_time)",
          "create index on scheduled_tasks (last_heartbeat)",
          "create index on scheduled_tasks (priority desc, execution_time asc)");

  private final Process server;
  private final String url;

  private Postgres(Process server, String url) {
    this.server = server;
    this.url = url;
  }

  /** Starts a server in its own directory and creates the table. */
  static Postgres start() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("postgres");
    if (isRoot()) {
      Files.setOwner(
          directory,
          directory
              .getFileSystem()
              .getUserPrincipalLookupService()
              .lookupPrincipalByName("nobody"));
    }
    String data = directory.resolve("data").toString();
    int status = run(directory, "initdb", "--auth=trust", "--username=bench", "-D", data).waitFor();
    if (status != 0) {
      throw new IOException(
          "PostgreSQL's initdb failed with exit code "
              + status
              + ": see "
              + directory.resolve("log"));
    }
    int port = freePort();
    Process server =
        run(
            directory,
            "postgres",
            "-D",
            data,
            "-p",
            Integer.toString(port),
            "--listen_addresses=127.0.0.1",
            "--unix_socket_directories=",
            "--max_connections=" + MAX_CONNECTIONS);
    Runtime.getRuntime().addShutdownHook(new Thread(server::destroy));
    Postgres postgres =
        new Postgres(server, "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=bench");
    postgres.createTable();
    return postgres;
  }

  private static Process run(Path directory, String... command) throws IOException {
    List<String> all = new ArrayList<>();
    if (isRoot()) {
      all.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups", "--"));
    }
    all.addAll(List.of(command));
    File log = directory.resolve("log").toFile();
    return new ProcessBuilder(all)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
        .start();
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /** PostgreSQL cannot choose a free port itself. */
  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private void createTable() throws IOException, InterruptedException {
    long begin = System.nanoTime();
    while (true) {
      try (Connection connection = DriverManager.getConnection(url);
          Statement statement = connection.createStatement()) {
        for (String part : TABLE) {
          statement.execute(part);
        }
        return;
      } catch (SQLException notYet) {
        if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
          throw new IOException("PostgreSQL did not start", notYet);
        }
        if (server.waitFor(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
          throw new IOException("PostgreSQL ended with " + server.exitValue(), notYet);
        }
      }
    }
  }

  String url() {
    return url;
  }

  @Override
  public void close() {
    server.destroy();
    try {
      server.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException wanted) {
      Thread.currentThread().interrupt();
    }
  }
}
