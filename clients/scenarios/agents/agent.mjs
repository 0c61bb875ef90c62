// Lets the scenarios call the TypeScript library; remote.py describes the protocol.
import { createInterface } from "node:readline";
import * as kringle from "../../typescript/dist/index.js";

const FIELDS = ["value", "headers", "key", "id", "attempt", "sequence", "state", "ordering_key"];
const LONG_OPTIONS = ["ifVersion", "fence", "start"];

/** What the scenarios spell as Python does. */
const SPELLINGS = {
  next: async (feed) => (await feed.next()).value,
  setState: (command, state) => void (command.state = state ?? undefined),
  isCancelled: (delivery) => delivery.signal.aborted,
  waitLost: (lease) => lease.signal.aborted || new Promise((end) => (lease.signal.onabort = () => end(true))),
};

const handles = [kringle];
const callbacks = new Map();
let lastCallback = 0;

const send = (message) => console.log(JSON.stringify(message, exported));
const camelCase = (name) => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

function exported(key, value) {
  if (this[key] instanceof Uint8Array) return { $bytes: Buffer.from(this[key]).toString("base64") };
  if (typeof value === "bigint") return { $integer: String(value) };
  if (typeof value !== "object" || value === null || [Object, Array].includes(value.constructor)) return value ?? null;
  const present = FIELDS.filter((name) => camelCase(name) in value);
  const fields = Object.fromEntries(present.map((name) => [name, value[camelCase(name)]]));
  return { $handle: handles.push(value) - 1, fields };
}

function imported(_, value) {
  if (value?.$bytes !== undefined) return Buffer.from(value.$bytes, "base64");
  if (value?.$integer) return BigInt(value.$integer);
  if (value?.$seconds !== undefined) return value.$seconds * 1000;
  if (value?.$time) return new Date(value.$time * 1000);
  if (value?.$handle) return handles[value.$handle];
  if (value?.$codec) return kringle[value.$codec];
  if (value?.$unencodable) return NaN;
  if (value?.$delete) return kringle.DELETE;
  if (value?.$function) {
    return (argument) =>
      new Promise((resolve, reject) => {
        callbacks.set(++lastCallback, { resolve, reject });
        send({ callback: lastCallback, function: value.$function, argument });
      });
  }
  return value;
}

async function invoke({ on, call, arguments: given, options }) {
  const [target, name] = [handles[on], camelCase(call)];
  if (name in SPELLINGS) return SPELLINGS[name](target, ...given);
  if (typeof target[name] !== "function") return target[name];
  const named = Object.entries(options)
    .map(([option, value]) => [camelCase(option), value])
    .map(([option, value]) => [
      option,
      LONG_OPTIONS.includes(option) && Number.isInteger(value) ? BigInt(value) : value,
    ]);
  const result = target[name](...given, ...(named.length ? [Object.fromEntries(named)] : []));
  return result?.[Symbol.toStringTag] === "AsyncGenerator" ? Array.fromAsync(result) : result;
}

for await (const line of createInterface({ input: process.stdin })) {
  const message = JSON.parse(line, imported);
  const callback = callbacks.get(message.callback);
  callbacks.delete(message.callback);
  if (message.throw) {
    callback.reject(new (kringle[message.throw] ?? Error)(...message.arguments));
  } else if (callback) {
    callback.resolve(message.result ?? undefined);
  } else {
    invoke(message).then(
      (result) => send({ id: message.id, result }),
      (error) => send({ id: message.id, error: { ...error, type: error.name, message: error.message } }),
    );
  }
}
process.exit();
