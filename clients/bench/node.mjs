// The Node.js half of the benchmark in "run". It reads its plan, and prints the rates of each round.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { connect } from "../typescript/dist/index.js";

const require = createRequire(new URL("../typescript/", import.meta.url));
const [inFlight, keys, seconds, rounds, value, urls, token, ca, natsPort] = JSON.parse(readFileSync(0, "utf8"));

const ring = connect();
const pools = urls.map((url) => new (require("undici").Pool)(url, { connect: { ca: readFileSync(ca) }, allowH2: false }));
const nats = await require("nats").connect({ servers: `127.0.0.1:${natsPort}` });
const bucket = await nats.jetstream().views.kv("bench");
let turn = 0;

async function bare(method, key, body) {
  const headers = { authorization: "Bearer " + token };
  const response = await pools[turn++ % pools.length].request({ method, path: "/v1/kv/" + key, headers, body });
  if (response.statusCode >= 300) throw new Error(`${method} ${key} returned ${response.statusCode}`);
  return JSON.parse((await response.body.text()) || "null");
}

async function rate(call) {
  const began = performance.now();
  let count = 0;
  const repeat = async () => {
    while (performance.now() < began + 1000 * seconds) await call(`bench${count++ % keys}`);
  };
  await Promise.all(Array.from({ length: inFlight }, repeat));
  return (1000 * count) / (performance.now() - began);
}

const contenders = {
  "put undici": (key) => bare("PUT", key, JSON.stringify(value)),
  "put typescript": (key) => ring.store.put(key, value),
  "put nats.js": (key) => bucket.put(key, value),
  "get undici": (key) => bare("GET", key),
  "get typescript": (key) => ring.store.get(key),
  "get nats.js": (key) => bucket.get(key),
};
const results = [];
for (let round = 0; round < rounds; round++) {
  results.push({});
  for (const [name, call] of Object.entries(contenders)) results[round][name] = await rate(call);
}
console.log(JSON.stringify(results));
await Promise.all([ring.close(), nats.close(), ...pools.map((pool) => pool.close())]);
