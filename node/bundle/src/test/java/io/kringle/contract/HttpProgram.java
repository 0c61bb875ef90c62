package io.kringle.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kringle.Kringle;
import io.kringle.testkit.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tools.jackson.databind.ObjectMapper;

/** A program that takes work over HTTP, and sends heartbeats. */
final class HttpProgram implements Stage.App {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final Kringle holder;
  private final Kringle other;
  private final WorkKind kind;
  private final Function<String, Stage.Action> script;
  private final List<String> hanging = new CopyOnWriteArrayList<>();
  private final CompletableFuture<String> answers = new CompletableFuture<>();
  private InputStream events = InputStream.nullInputStream();
  private volatile boolean isRunning = true;
  private volatile boolean isCancelled;

  HttpProgram(Kringle holder, Kringle other, WorkKind kind, Function<String, Stage.Action> script) {
    this.holder = holder;
    this.other = other;
    this.kind = kind;
    this.script = script;
  }

  private static HttpRequest.Builder at(Kringle node, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + node.httpEndpoint().orElseThrow() + path));
  }

  void open(Limits limits) {
    String path =
        switch (kind) {
          case TASK -> "/v1/queues/jobs/work?concurrency=4";
          case MESSAGE ->
              "/v1/topics/jobs?group=jobs&from=oldest&ack-timeout=%ss&max-attempts=%s"
                  .formatted(limits.timeout().toSeconds(), limits.attempts());
          case CALL -> "/v1/services/jobs?concurrency=4";
          default -> "/v1/entity-types/jobs/commands?concurrency=4";
        };
    events =
        Await.join(
                CLIENT.sendAsync(
                    at(holder, path + "&heartbeats").build(), BodyHandlers.ofInputStream()))
            .body();
    Thread reader = new Thread(this::read);
    reader.setDaemon(true);
    reader.start();
    Await.join(answers);
    beat();
  }

  private void beat() {
    if (isRunning) {
      send("PUT", "", "");
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(this::beat);
    }
  }

  private void read() {
    Map<String, String> fields = new HashMap<>();
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(events, UTF_8))) {
      for (String line = lines.readLine(); line != null && isRunning; line = lines.readLine()) {
        String[] field = line.split(": ", 2);
        fields.put(field[0], field[field.length - 1]);
        if (field[0].equals("data")) {
          handle(fields.get("event"), fields.get("id"), field[1]);
        }
      }
      // A frozen process keeps its connection.
      events.transferTo(OutputStream.nullOutputStream());
    } catch (IOException closed) {
      isRunning = false;
    }
  }

  private void handle(String type, String id, String data) throws IOException {
    switch (type) {
      case "serving", "subscribed" ->
          answers.complete(JSON.readTree(data).path("answers").asString());
      case "over" -> isCancelled = true;
      case "message" -> act(id, data);
      case "task", "request", "command" ->
          act(id, JSON.readTree(JSON.readTree(data).findValue("value").asString()).asString());
      default -> {}
    }
  }

  private void act(String id, String job) {
    switch (script.apply(job)) {
      case SUCCEED ->
          send(
              "POST", "/" + id, kind == WorkKind.COMMAND ? "{\"reply\": {\"value\": \"1\"}}" : "1");
      case FAIL -> send("POST", "/" + id + "?failed", "it fails");
      case FAIL_FOR_GOOD -> send("POST", "/" + id + "?failed&no-retry", "it fails for good");
      case HANG -> hanging.add(id);
    }
  }

  private void send(String method, String rest, String body) {
    var _ =
        CLIENT.sendAsync(
            at(other, answers.join() + rest).method(method, BodyPublishers.ofString(body)).build(),
            BodyHandlers.discarding());
  }

  @Override
  public void kill() {
    isRunning = false;
    try {
      events.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void freeze() {
    isRunning = false;
  }

  @Override
  public boolean knowsOfCancellation() {
    return isCancelled;
  }

  @Override
  public void stop() {
    hanging.forEach(id -> send("POST", "/" + id + "?returned", ""));
  }
}
