// What only Node.js has. It needs a ring in $KRINGLE_PROFILE; the common behaviour is in clients/scenarios.
import { context, propagation, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { W3CTraceContextPropagator } from "@opentelemetry/core";
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { promisify } from "node:util";
import { type Client, connect, NotFoundError, text } from "../src/index.js";

function withRing(title: string, body: (ring: Client, name: string) => Promise<void>): void {
  test(title, { timeout: 60_000 }, async () => {
    await using ring = connect();
    await body(ring, randomUUID());
  });
}

withRing("an abort rejects a call with its reason, and cancels the handler", async (ring, name) => {
  const [caller, reason] = [new AbortController(), new Error("no longer needed")];
  let cancelled: Promise<unknown> | undefined;
  await ring.service(name).host((call) => {
    caller.abort(reason);
    return (cancelled = once(call.signal, "abort"));
  });
  await assert.rejects(ring.service(name).call("k", 1, { signal: caller.signal, timeout: 3000 }), reason);
  await cancelled;
});

withRing("an aborted signal sends nothing, and ends an iteration", async (ring, name) => {
  const reader = new AbortController();
  const next = (await ring.topic(name).subscribe({ signal: reader.signal })).next();
  reader.abort();
  await assert.rejects(next, { name: "AbortError" });
  await assert.rejects(ring.store.increment(name, 1, { signal: reader.signal }), { name: "AbortError" });
  assert.equal(await ring.store.get(name), undefined);
});

withRing("more calls than may be in flight wait their turn", async (ring, name) => {
  const sums = await Promise.all(Array.from({ length: 400 }, () => ring.store.increment(name, 1, { timeout: 50_000 })));
  assert.equal(new Set(sums).size, 400);
});

withRing("calls that wait for handlers leave room for the handlers' calls", async (ring, name) => {
  const service = ring.service<number, string>(name);
  await service.host(async () => String(await ring.store.increment(name, 1, { timeout: 20_000 })), { concurrency: 4 });
  const sums = await Promise.all(Array.from({ length: 300 }, () => service.call("k", 1, { timeout: 50_000 })));
  assert.equal(new Set(sums).size, 300);
});

withRing("a handler may throw what cannot be turned into a string", async (ring, name) => {
  await ring.service(name).host(() => Promise.reject(Object.create(null)));
  await assert.rejects(ring.service(name).call("k", 1), { name: "HandlerError" });
});

withRing("blobs stream in both directions", async (ring) => {
  const chunks = [randomBytes(400_000), randomBytes(300_000)];
  const { id } = await ring.blobs.put(Readable.from(chunks));
  assert.deepEqual(await buffer(ring.blobs.read(id)), Buffer.concat(chunks));
});

withRing("the source of a blob may reuse its buffer", async (ring) => {
  const content = randomBytes(4 << 20);
  async function* source() {
    const reused = Buffer.alloc(4096);
    for (let start = 0; start < content.length; start += reused.length) {
      content.copy(reused, 0, start);
      yield reused;
    }
  }
  const { id } = await ring.blobs.put(source);
  assert.ok((await buffer(ring.blobs.read(id))).equals(content));
});

withRing("a cache entry that cannot be decoded is a miss", async (ring, name) => {
  await ring.cache(name, text).put("key", "not JSON");
  assert.equal(await ring.cache(name).get("key"), undefined);
});

withRing("a stream is uploaded only once", async (ring) => {
  const stream = Readable.from([randomBytes(10)]);
  await ring.blobs.put(stream);
  await assert.rejects(
    ring.blobs.put(() => stream),
    /open it again/,
  );
});

withRing("a source that fails stores no blob", async (ring, name) => {
  const failure = new Error("the disk has failed");
  async function* source() {
    yield Buffer.from("the first half");
    throw failure;
  }
  await assert.rejects(ring.blobs.put(source, { name }), failure);
  await assert.rejects(ring.blobs.read(name).next(), NotFoundError);
});

withRing("a missing file rejects its upload", async (ring, name) => {
  await assert.rejects(ring.blobs.put(createReadStream(`/missing-${name}`)), { code: "ENOENT" });
});

withRing("handlers continue the trace of their caller", async (ring, name) => {
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  const span = { traceId: "ab".repeat(16), spanId: "cd".repeat(8), traceFlags: 1 };
  await ring.service(name).host(() => trace.getSpanContext(context.active())?.traceId);
  const called = context.with(trace.setSpanContext(context.active(), span), () => ring.service(name).call("k", 1));
  assert.equal(await called, span.traceId);
});

test("a script connects from its environment, and exits without closing", async () => {
  const { KRINGLE_PROFILE: profile = "", ...others } = process.env;
  const env = {
    ...others,
    KRINGLE_NODE: /node = ([^,]+)/.exec(readFileSync(profile, "utf8"))?.[1],
    KRINGLE_TOKEN: readFileSync(join(dirname(profile), "client.token"), "utf8"),
    KRINGLE_CA: join(dirname(profile), "ring.crt"),
  };
  const script = `const { connect } = await import("${new URL("../src/index.js", import.meta.url)}");
    console.log(String(await connect().store.increment("${randomUUID()}")));`;
  // Shorter than an idle connection lasts.
  const options = { env, timeout: 25_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], options);
  assert.equal(stdout, "1\n");
});

test("a profile is read as the command reads it", async () => {
  const source = process.env.KRINGLE_PROFILE ?? "";
  using folder = mkdtempDisposableSync(join(tmpdir(), "kringle-"));
  const save = (name: string, content: string): void =>
    writeFileSync(join(folder.path, name), `\uFEFF${content.replaceAll("\n", "\r\n")}`);
  for (const name of ["client.token", "ring.crt"]) save(name, readFileSync(join(dirname(source), name), "utf8"));
  const profile = `  ! a comment\n${readFileSync(source, "utf8").replace("token-file =", "token-file:")}`;
  save("client.profile", profile);
  await using ring = connect(folder.path);
  assert.equal(await ring.store.get("never written"), undefined);

  save("client.profile", profile.replace("token-file", "token_file"));
  assert.throws(() => connect(folder.path), /unknown key/);
});
