// The components that pages are built from. They render all data as text, never as markup.

import { html, useEffect, useRef, useState } from './lib/preact.js';
import { confirm, perform } from './hooks.js';
import { bytes, count, decode, hexDump, json } from './format.js';

const MAX_SHOWN_CHARACTERS = 16_384;
const MAX_SHOWN_BYTES = 512;

/** An icon, given as an SVG path on a grid of 24 by 24. */
export const Icon = ({ shape }) => html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${shape} /></svg>`;

/** The heading of a page. `parent` is the {title, href} of the list that it belongs to; children are actions. */
export const Heading = ({ title, parent, about, children }) => html`
  <header class="heading">
    <div>
      ${parent && html`<a class="parent" href=${parent.href}>← ${parent.title}</a>`}
      <h1>${title}</h1>
      ${about && html`<p class="muted">${about}</p>`}
    </div>
    <div class="actions">${children}</div>
  </header>`;

export const Card = ({ title, actions, children }) => html`
  <section class="card" aria-label=${title}>
    ${title && html`<header><h2>${title}</h2><div class="actions">${actions}</div></header>`}
    ${children}
  </section>`;

/** A card about the selected row, beside its list in a `split`. It takes the focus, which also scrolls it into view. */
export function Details({ title, close, children }) {
  const box = useRef();
  useEffect(() => box.current.focus(), [title, close]);
  return html`
    <div class="details" ref=${box} tabindex="-1">
      <${Card} title=${title} actions=${html`<a href=${close}>Close</a>`}>${children}<//>
    </div>`;
}

/** A state. The tone is ok, warn, bad or info; without one, the badge is grey. */
export const Badge = ({ tone = '', children }) => html`<span class="badge ${tone}">${children}</span>`;

export const Notice = ({ tone = 'info', children }) => html`
  <div class="notice ${tone}" role=${tone === 'bad' ? 'alert' : 'status'}>${children}</div>`;

export const Empty = ({ title, children }) => html`<div class="empty"><strong>${title}</strong><p>${children}</p></div>`;

/** Large figures, from [label, value, tone] entries. */
export const Figures = ({ items }) => html`
  <dl class="figures">
    ${items.map(([label, value, tone = '']) => html`<div class=${tone}><dt>${label}</dt><dd>${value}</dd></div>`)}
  </dl>`;

/** A list of properties, from [label, value] entries. Entries without a value are omitted. */
export const Facts = ({ items }) => html`
  <dl class="facts">
    ${items.filter(([, value]) => value || value === 0).map(([label, value]) => html`<dt>${label}</dt><dd>${value}</dd>`)}
  </dl>`;

/** Shows the result of useLoad: a placeholder, an error, or what the child function makes of the data. */
export function Loaded({ from: { data, error, reload }, children }) {
  // The shell already announces an unreachable node.
  const isShown = error && (error.status !== 0 || data === undefined);
  return html`
    ${isShown && html`<${Notice} tone="bad"><span>${error.message}</span><button onClick=${reload}>Try again</button><//>`}
    ${data === undefined ? !error && html`<div class="loading" role="status" aria-label="Loading" />` : children(data)}`;
}

/**
 * A table. A column is {title, cell, kind}, where kind lists the classes number, clip, wrap, buttons, and optional (hidden on
 * a narrow screen). `id` returns the unique key of a row. The children are shown instead of a table without rows.
 */
export function Table({ columns, rows, id, selected, children }) {
  const shown = columns.filter(Boolean);
  if (rows.length === 0) return children;
  return html`
    <div class="table">
      <table>
        <thead><tr>${shown.map(({ title, kind }) => html`
          <th scope="col" class=${kind}>${title ?? html`<span class="unseen">Actions</span>`}</th>`)}</tr></thead>
        <tbody>${rows.map((row) => html`
          <tr key=${id(row)} class=${id(row) === selected ? 'selected' : ''}>
            ${shown.map(({ cell, kind }) => html`<td class=${kind}>${cell(row)}</td>`)}
          </tr>`)}</tbody>
      </table>
    </div>`;
}

/** Moves through the pages of usePaging. `next` is the cursor of the next page, if there is one. */
export const Pager = ({ paging, next }) => (next || paging.number > 1 ? html`
  <div class="pager">
    <span class="muted">Page ${paging.number}</span>
    <button disabled=${paging.number === 1} onClick=${paging.back}>Previous</button>
    <button disabled=${!next} onClick=${() => paging.forward(next)}>Next</button>
  </div>` : null);

/** A choice among a few [value, label] options. */
export const Choice = ({ label, options, value, onChange }) => html`
  <div class="choice" role="group" aria-label=${label}>
    ${options.map(([option, text]) => html`
      <button type="button" aria-pressed=${String(option === value)} onClick=${() => onChange(option)}>${text}</button>`)}
  </div>`;

/**
 * A button that runs a change, and then shows the text `done`. With {title, text} in `ask`, it asks first. `ask` may be a
 * function that loads them, so that the question states what is there now.
 */
export function Action({ label, run, done, ask, kind = ask ? 'danger' : '' }) {
  const [isBusy, setBusy] = useState(false);
  async function click() {
    if (isBusy) return;
    setBusy(true);
    if (!ask || await confirm(label, ask)) await perform(run, done);
    setBusy(false);
  }
  return html`<button type="button" class=${kind} aria-busy=${String(isBusy)} onClick=${click}>${label}</button>`;
}

/** A form that calls onSubmit instead of navigating, and not again until that call has ended. */
export function Form({ onSubmit, kind = 'fields', children }) {
  const [isBusy, setBusy] = useState(false);
  async function submit(event) {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    try {
      await onSubmit();
    } finally {
      setBusy(false);
    }
  }
  return html`<form class=${kind} aria-busy=${String(isBusy)} onSubmit=${submit}>${children}</form>`;
}

/** A labelled input, or a text area if it has `rows`. */
export const Field = ({ label, onChange, ...rest }) => html`
  <label class="field">
    <span>${label}</span>
    <${rest.rows ? 'textarea' : 'input'} autocomplete="off" autocapitalize="off" spellcheck=${false}
      onInput=${(event) => onChange(event.target.value)} ...${rest} />
  </label>`;

/** One input and a button, to search or to open something by name. */
export function Lookup({ label, button, initial = '', onSubmit, ...rest }) {
  const [text, setText] = useState(initial);
  return html`
    <${Form} kind="lookup" onSubmit=${() => onSubmit(text)}>
      <${Field} label=${label} placeholder=${label} value=${text} onChange=${setText} ...${rest} />
      <button>${button}</button>
    <//>`;
}

function download(data) {
  const href = URL.createObjectURL(new Blob([data], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: 'value' }).click();
  URL.revokeObjectURL(href);
}

/**
 * Shows the start of a text `value`, indented if it is JSON, or of binary data in `base64` as a hex dump. Offers the
 * stored bytes for download.
 */
export function Payload({ value, base64 }) {
  const data = decode({ value, base64 });
  const isBinary = base64 !== undefined;
  const indented = json(value ?? '');
  const text = indented ?? value;
  const kind = isBinary ? 'binary data' : indented ? 'JSON' : 'text';
  const isCut = isBinary ? data.length > MAX_SHOWN_BYTES : text?.length > MAX_SHOWN_CHARACTERS;
  const shown = isBinary ? bytes(MAX_SHOWN_BYTES) : `${count(MAX_SHOWN_CHARACTERS)} characters`;
  if (data.length === 0) return html`<p class="muted">Empty</p>`;
  return html`
    <div class="payload">
      <pre tabindex="0" class=${isBinary ? 'binary' : ''}>
        ${isBinary ? hexDump(data.subarray(0, MAX_SHOWN_BYTES)) : text.slice(0, MAX_SHOWN_CHARACTERS)}
      </pre>
      <p class="muted">
        <span>${bytes(data.length)} of ${kind}${isCut && `, showing the first ${shown}`}</span>
        <button type="button" class="plain" onClick=${() => download(data)}>Download</button>
      </p>
    </div>`;
}
