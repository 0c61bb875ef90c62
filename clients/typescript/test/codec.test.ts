import assert from "node:assert/strict";
import { test } from "node:test";
import { type Codec, decode, encode, encodeChange, json, text } from "../src/codec.js";
import { Decimal } from "../src/decimal.js";
import { CodecError } from "../src/errors.js";
import { EventParser } from "../src/events.js";

test("numbers and bigints read back as what they were", () => {
  const value = { a: [2n ** 63n - 1n, -(2n ** 53n) - 1n], b: [2 ** 53 - 1, 1e20, 0.1234567890123456, -1.5e300] };
  assert.deepEqual(decode(json, encode(json, value)), value);
});

test("a number that no double holds reads as a Decimal", () => {
  const data = Buffer.from("[1234567890.123456789,1e400,0.1000000000000000,2.50]");
  assert.deepEqual(decode(json, data), [new Decimal("1234567890.123456789"), new Decimal("1e400"), 0.1, 2.5]);
  assert.equal(String(encode(json, { fee: new Decimal("2.50") })), '{"fee":2.50}');
  assert.throws(() => new Decimal("2,50"), TypeError);
  assert.throws(() => encode(json, structuredClone(decode(json, data))), /structuredClone/);
});

test("a change leaves the digits of other fields", () => {
  const stored = '{"fee":2.50,"lines":[{"price":1.10},{"price":1234567890.123456789,"tax":7.0,"count":1}]}';
  const value = decode(json, Buffer.from(stored));
  value.lines[1].count++;
  assert.equal(String(encodeChange(json, value, Buffer.from(stored))), stored.replace(":1}", ":2}"));
});

test("a change keeps the fields that a codec strips, but not those that it removes", () => {
  const stripping: Codec<any> = { ...json, decode: (data) => ({ visits: json.decode(data).visits }) };
  const stored = Buffer.from('{"fee":2.50,"visits":0}');
  assert.equal(String(encodeChange(stripping, { visits: 1 }, stored)), '{"fee":2.50,"visits":1}');
  assert.equal(String(encodeChange(json, { visits: 1 }, stored)), '{"visits":1}');
});

test("a change of a sorted list does not depend on the stored order", () => {
  const sorting: Codec<string[]> = { ...json, decode: (data) => json.decode(data).toSorted() };
  assert.equal(String(encodeChange(sorting, ["b"], Buffer.from('["b","a"]'))), '["b"]');
});

test("digits in strings and names stay as they are", () => {
  const value = { "12345678901234567890": '\\"12345678901234567890\\', other: 2n ** 60n };
  assert.deepEqual(decode(json, encode(json, value)), value);
});

test("values that JSON would lose are refused", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  for (const value of [
    undefined,
    () => 1,
    [NaN],
    { a: new Map() },
    new Set(),
    Promise.resolve(),
    cycle,
    [new Date(NaN)],
    /a/,
  ]) {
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
