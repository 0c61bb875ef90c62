// The console's page for the store: browse records by prefix, view them, and edit them on the condition of a version.

import {
  Action, ApiError, Card, Details, Empty, Facts, Field, Form, Heading, Loaded, Notice, Pager, Payload, Table,
  can, format, get, go, html, link, path, perform, request, session, useEffect, useLoad, usePaging, useState,
} from '../kit.js';

const PAGE_SIZE = 50;
const DELETED_PAGE_SIZE = 1000;
const COUNT_TIMEOUT_MILLIS = 300_000;
const MAX_EDITED_CHARACTERS = 262_144;

/** A batch names its key in the body, and returns the version and the stored content type with the value. */
async function operate(operation, ...expectedFailures) {
  const { results: [result] } = await request('POST', '/v1/kv:batch', { json: { operations: [operation] } });
  if (result.status >= 400 && !expectedFailures.includes(result.status)) throw new ApiError(result.status, result.detail);
  return result;
}

async function timeToLive(key) {
  try {
    return (await get(path`/v1/expiry/${key}`)).ttlMillis;
  } catch (error) {
    if (error.status === 404) return undefined;
    throw error;
  }
}

async function read(key) {
  const [record, ttlMillis] = await Promise.all([operate({ get: key }, 404), timeToLive(key)]);
  return { ...record, ttlMillis };
}

/** A text area would silently change carriage returns. */
const isEditable = ({ value }) => value !== undefined && value.length <= MAX_EDITED_CHARACTERS && !value.includes('\r');

/** Edits a record, or creates one if `record` has no version. A refused edit keeps the user's text. */
function Editor({ record, onSaved, onCancel }) {
  const isNew = record.version === undefined;
  const [key, setKey] = useState(record.key);
  const [value, setValue] = useState(record.value ?? '');
  const [ttl, setTtl] = useState('');
  const [isStale, setStale] = useState(false);
  const keepsExpiry = record.ttlMillis !== undefined;
  useEffect(() => document.querySelector('.details :is(input, textarea)').focus(), []);
  async function save() {
    // A put replaces the expiry, so the remaining time is written again.
    const remaining = !ttl && keepsExpiry ? await timeToLive(key) : undefined;
    const result = await operate({
      put: key,
      value,
      contentType: record.contentType,
      ttl: ttl || (remaining === undefined ? undefined : `${Math.max(1, remaining)}ms`),
      ...(isNew ? { ifAbsent: true } : { ifVersion: record.version }),
    }, 412);
    setStale(result.status === 412);
    if (result.status !== 412) onSaved(key);
    return result.status !== 412 && `Saved as version ${result.version}.`;
  }
  return html`
    <${Form} onSubmit=${() => perform(save, (text) => text)}>
      ${isNew && html`<${Field} label="Key" required value=${key} onChange=${setKey} />`}
      <${Field} label="Value" rows="10" value=${value} onChange=${setValue} />
      <${Field} label="Time to live" value=${ttl} onChange=${setTtl}
        placeholder=${keepsExpiry ? 'Keep the current expiry' : 'None; for example 90s or 2h'} />
      ${isStale && html`
        <${Notice} tone="bad">
          ${isNew ? 'Not saved: this key already has a value.'
            : `Not saved: the record has changed since version ${record.version}. Copy your text, and cancel to see the new value.`}
        <//>`}
      <div class="actions">
        <button class="primary">Save</button>
        <button type="button" onClick=${onCancel}>Cancel</button>
        ${!isNew && html`<span class="muted">Saves only over version ${record.version}</span>`}
      </div>
    <//>`;
}

function Record({ name: key, close, onChanged }) {
  const loaded = useLoad(() => read(key), [key], 0);
  const [isEditing, setEditing] = useState(false);
  function refresh() {
    setEditing(false);
    loaded.reload();
    onChanged();
  }
  async function remove({ version }) {
    const { status } = await operate({ delete: key, ifVersion: version }, 412);
    refresh();
    if (status === 412) throw new ApiError(status, `Not deleted: the record has changed since version ${version}.`);
  }
  const view = (record) => html`
    <div class="fields">
      <${Facts} items=${[
        ['Version', record.version],
        ['Content type', record.contentType],
        ['Expires', record.ttlMillis === undefined ? 'never' : `in ${format.duration(record.ttlMillis)}`],
      ]} />
      <${Payload} value=${record.value} base64=${record.base64} />
      <div class="actions">
        ${can('write', { key }) && isEditable(record) && html`<button class="primary" onClick=${() => setEditing(true)}>Edit</button>`}
        <button onClick=${refresh}>Reload</button>
        ${can('write', { key }) && html`
          <${Action} label="Delete" run=${() => remove(record)} done="Deleted."
            ask=${{ title: 'Delete this record?', text: `The value of ${key} will be lost.` }} />`}
      </div>
      ${can('write', { key }) && !isEditable(record) && html`
        <small class="muted">Values that are binary, very large or contain carriage returns cannot be edited here.</small>`}
    </div>`;
  return html`
    <${Details} title=${key} close=${close}>
      <${Loaded} from=${loaded}>${(record) => {
        if (record.status === 404) return html`<${Empty} title="No value">This key was never written, was deleted or has expired.<//>`;
        return isEditing ? html`<${Editor} record=${record} onSaved=${refresh} onCancel=${refresh} />` : view(record);
      }}<//>
    <//>`;
}

async function list(prefix, from, after) {
  const { records, next } = await get('/v1/kv', { prefix, from, after, limit: PAGE_SIZE });
  const rows = records.map((record) => ({
    key: record.key, version: record.version, size: format.decode(record).length, preview: format.preview(record),
  }));
  return { next, rows };
}

/** Deletes page by page, so that no request runs into its timeout. */
async function deleteAll(prefix) {
  let total = 0;
  let after;
  do {
    const { deleted, next } = await request('DELETE', '/v1/kv', { query: { prefix, after, limit: DELETED_PAGE_SIZE } });
    total += deleted;
    after = next;
  } while (after);
  return total;
}

function Search({ initial, prefix, setPrefix, onSubmit }) {
  const [from, setFrom] = useState(initial.from);
  return html`
    <${Form} kind="lookup" onSubmit=${() => onSubmit({ prefix, from })}>
      <${Field} label="Key prefix" placeholder="Key prefix" value=${prefix} onChange=${setPrefix} />
      <${Field} label="Start key" placeholder="Start key" value=${from} onChange=${setFrom} />
      <button>Browse</button>
    <//>`;
}

function KeysPage({ parameters: { prefix = session.get().caller.keys[0], from = '', key, create } }) {
  const range = { prefix, from };
  const [edit, setEdit] = useState({});
  // Actions apply to the prefix in the field, which is what the user sees, even before it is browsed.
  const typed = edit.of === prefix ? edit.text : prefix;
  useEffect(() => setEdit((old) => (old.of === prefix ? old : {})), [prefix]);
  const paging = usePaging([prefix, from]);
  const loaded = useLoad(() => list(prefix, from, paging.after), [prefix, from, paging.after], 0);
  const columns = [
    { title: 'Key', cell: (row) => html`<a href=${link('keys', { ...range, key: row.key })}>${row.key}</a>` },
    { title: 'Value', kind: 'clip optional', cell: (row) => html`<code>${row.preview}</code>` },
    { title: 'Size', kind: 'number', cell: (row) => format.bytes(row.size) },
    { title: 'Version', kind: 'number', cell: (row) => row.version },
  ];
  function created(name) {
    loaded.reload();
    go('keys', { ...range, key: name });
  }
  const search = (next) => (next.prefix === prefix && next.from === from ? loaded.reload() : go('keys', next));
  const count = () => request('GET', '/v1/kv:count', { query: { prefix: typed }, timeout: COUNT_TIMEOUT_MILLIS });
  async function askToDelete() {
    search({ prefix: typed, from: '' });
    const records = format.plural((await count()).count, 'record');
    return { title: `Delete ${records}?`, text: `Every record whose key begins with "${typed}" will be lost.` };
  }
  return html`
    <${Heading} title="Keys" about="The records of the store, in key order.">
      <${Action} label="Count" run=${count} done=${(keys) => `Keys${typed && ` that begin with ${typed}`}: ${format.count(keys.count)}`} />
      ${typed && can('write', { key: typed }) && html`
        <${Action} label="Delete by prefix" run=${() => deleteAll(typed).finally(loaded.reload)}
          done=${(total) => `Records deleted: ${format.count(total)}`} ask=${askToDelete} />`}
      ${can('write') && html`<button class="primary" onClick=${() => go('keys', { ...range, create: 1 })}>New record</button>`}
    <//>
    <div class="split">
      <${Card} title="Records" actions=${html`
        <${Search} key=${JSON.stringify(range)} initial=${range} onSubmit=${search}
          prefix=${typed} setPrefix=${(text) => setEdit({ of: prefix, text })} />`}>
        <${Loaded} from=${loaded}>${({ rows, next }) => html`
          <${Table} columns=${columns} rows=${rows} id=${(row) => row.key} selected=${key}>
            <${Empty} title=${next ? 'No records on this page' : 'No records'}>
              ${next ? 'The next page may have some.' : prefix ? `No further key begins with ${prefix}.` : 'Records appear here once they are written.'}
            <//>
          <//>
          <${Pager} paging=${paging} next=${next} />`}<//>
      <//>
      ${key && html`<${Record} key=${key} name=${key} close=${link('keys', range)} onChanged=${loaded.reload} />`}
      ${create && !key && html`
        <${Details} title="New record" close=${link('keys', range)}>
          <${Editor} record=${{ key: prefix }} onSaved=${created} onCancel=${() => go('keys', range)} />
        <//>`}
    </div>`;
}

export default {
  path: 'keys',
  title: 'Keys',
  order: 10,
  icon: 'M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11.5 12.5 20 4M16.5 7.5l3 3',
  allowed: () => can('read') && session.get().caller.keys.length > 0,
  view: KeysPage,
};
