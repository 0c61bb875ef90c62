import assert from "node:assert/strict";
import { test } from "node:test";
import { decode, encode, json, text } from "../src/codec.js";
import { CodecError } from "../src/errors.js";
import { EventParser } from "../src/events.js";

test("numbers and bigints read back as what they were", () => {
  const value = { a: [2n ** 63n - 1n, -(2n ** 53n) - 1n], b: [2 ** 53 - 1, 1e20, 0.1234567890123456, -1.5e300] };
  assert.deepEqual(decode(json, encode(json, value)), value);
});

test("digits in strings and names stay as they are", () => {
  const value = { "12345678901234567890": '\\"12345678901234567890\\', other: 2n ** 60n };
  assert.deepEqual(decode(json, encode(json, value)), value);
});

test("values that JSON would lose are refused", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const value of [undefined, () => 1, [NaN], { a: new Map() }, new Set(), Promise.resolve(), cycle]) {
    assert.throws(() => encode(json, value), CodecError);
  }
  assert.throws(() => encode(text, "\ud800"), CodecError);
});

test("malformed JSON with long numbers is refused", () => {
  for (const data of ["{12345678901234567890:1}", "012345678901234567890", '"12345678901234567890']) {
    assert.throws(() => decode(json, Buffer.from(data)), CodecError);
  }
});

test("events do not depend on where chunks end", () => {
  const stream = Buffer.from(
    ": hi\n\nevent: novel\n\nid: 1\nevent: message\ndata:  é\ndata: \n\nevent: current\ndata: {}\n\n",
  );
  for (let size = 1; size <= stream.length; size++) {
    const parser = new EventParser();
    const events: string[] = [];
    for (let at = 0; at < stream.length; at += size) {
      events.push(...parser.feed(stream.subarray(at, at + size)).map((event) => `${event.type}:${event.data}`));
    }
    assert.deepEqual(events, ["message: é\n", "current:{}"]);
  }
});
