type Fields = Record<string, unknown>;

/** What a merge carries over besides the stored text of unchanged values. */
interface Scope {
  readonly fields: boolean;
  readonly items: boolean;
}

/**
 * Carries over to the JSON of a changed record what its codec could not read: unknown fields, and the digits of numbers.
 *
 * @param rewrite reads a text with the codec, and writes it again
 */
export function merge(next: string, stored: string, rewrite: (text: string) => string): string {
  const known = rewrite(stored);
  if (known === stored) return next;
  const [ofNext, ofKnown, ofStored] = [next, known, stored].map(parseVerbatim);
  const attempt = (items: boolean) => JSON.stringify(mergeValues(ofNext, ofKnown, ofStored, { fields: true, items }));
  const merged = attempt(true);
  // A codec that sorts a list reads the items at other places than where they are stored.
  return merged === next || !stored.includes("[") || rewrite(merged) === rewrite(next) ? merged : attempt(false);
}

function parseVerbatim(text: string): unknown {
  return JSON.parse(text, (_, value, { source = "" }) => (typeof value === "number" ? JSON.rawJSON(source) : value));
}

function mergeValues(next: unknown, known: unknown, stored: unknown, scope: Scope): unknown {
  if (isObject(next) && isObject(known) && isObject(stored)) return mergeFields(next, known, stored, scope);
  if (
    scope.items &&
    Array.isArray(next) &&
    Array.isArray(known) &&
    Array.isArray(stored) &&
    known.length === stored.length
  ) {
    return mergeItems(next, known, stored);
  }
  return JSON.stringify(next) === JSON.stringify(known) ? stored : next;
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !JSON.isRawJSON(value);
}

function mergeFields(next: Fields, known: Fields, stored: Fields, scope: Scope): Fields {
  const isSameClass = scope.fields && next["@type"] === known["@type"];
  const unknown = Object.entries(stored).filter(([name]) => isSameClass && !Object.hasOwn(known, name));
  const merged = Object.entries(next).map(([name, value]): [string, unknown] => {
    const existed = Object.hasOwn(known, name) && Object.hasOwn(stored, name);
    return [name, existed ? mergeValues(value, known[name], stored[name], scope) : value];
  });
  return Object.fromEntries([...unknown, ...merged]);
}

/** Follows unchanged items wherever they have moved. A changed item might be another one, so it gets no field. */
function mergeItems(next: unknown[], known: unknown[], stored: unknown[]): unknown[] {
  const places = Map.groupBy([...known.keys()].toReversed(), (index) => JSON.stringify(known[index]));
  return next.map((item, index) => {
    const place = places.get(JSON.stringify(item))?.pop();
    return place === undefined
      ? mergeValues(item, known[index], stored[index], { fields: false, items: true })
      : stored[place];
  });
}
