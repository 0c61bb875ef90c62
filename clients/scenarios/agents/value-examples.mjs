// Stores each example of value-examples.json. With the names of writers after the folder, compares what they have stored.
import assert from "node:assert/strict";
import { runInThisContext } from "node:vm";
import { connect, Decimal } from "../../typescript/dist/index.js";
import examples from "../value-examples.json" with { type: "json" };

const evaluate = (source) => runInThisContext(`(Decimal) => (${source})`)(Decimal);
// Temporal's objects have no properties to compare.
const comparable = (value) => (value?.[Symbol.toStringTag]?.startsWith("Temporal.") ? String(value) : value);

const [folder, ...writers] = process.argv.slice(2);
await using ring = await connect(folder);
for (const { name, typescript } of examples) {
  const value = evaluate(typescript.value);
  const convert = evaluate(typescript.read ?? "(value) => value");
  if (writers.length === 0) await ring.map("examples-typescript").put(name, { value });
  for (const writer of writers) {
    const read = convert((await ring.map("examples-" + writer).get(name)).value);
    assert.deepEqual(comparable(read), comparable(value), `typescript reads the ${name} of ${writer} as ${read}`);
  }
}
