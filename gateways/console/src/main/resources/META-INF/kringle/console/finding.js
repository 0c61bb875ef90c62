// A line of the health report, whose code opens its section of the troubleshooting guide.

import { Loaded, get, html, useLoad, useState } from './kit.js';

const CODE = /^(.*) \[([a-z0-9-]+)\]$/s;
const MARKUP = /(\*\*.+?\*\*|`.+?`|\[[^\]]+\]\(.+?\))/;

/** The node serves no other guide, so a link becomes its text and the place in the archive. */
function inline(part) {
  if (part.startsWith('**')) return html`<strong>${part.slice(2, -2)}</strong>`;
  if (part.startsWith('`')) return html`<code>${part.slice(1, -1)}</code>`;
  const [, text, target] = /^\[(.+)\]\((.+)\)$/.exec(part) ?? [];
  if (!text) return part;
  const path = target.startsWith('../') ? target.slice(3) : `reference/${target}`;
  return target.startsWith('#') ? text : html`${text} <span class="muted">(docs/${path})</span>`;
}

async function readSection(code) {
  const guide = await get('/console/troubleshooting.md');
  const section = guide.split(/^#+ /m).find((each) => each.startsWith(`${code}\n`));
  if (!section) throw new Error(`The guide of this node's version has no section ${code}.`);
  return section.trim().split(/\n\n+/).slice(1).map((paragraph) => paragraph.replaceAll('\n', ' '));
}

function Section({ code }) {
  const loaded = useLoad(() => readSection(code), [code], 0);
  return html`
    <div class="section">
      <${Loaded} from=${loaded}>${(paragraphs) => paragraphs.map((each) => html`<p>${each.split(MARKUP).map(inline)}</p>`)}<//>
    </div>`;
}

export function Finding({ subject, line }) {
  const [opened, setOpened] = useState();
  const [, text = line, code] = CODE.exec(line) ?? [];
  const isOpen = Boolean(code) && opened === code;
  return html`
    <div>
      <strong>${subject}</strong>: ${text}${' '}
      ${code && html`
        <button class="plain" title="What to do" aria-expanded=${isOpen} onClick=${() => setOpened(isOpen ? null : code)}>${code}</button>`}
      ${isOpen && html`<${Section} code=${code} />`}
    </div>`;
}
