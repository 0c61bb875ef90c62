// The frame of the console: sign-in, navigation, notices, and the pages that features register.

import { html, render, useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from './lib/preact.js';
import { get, reachable, refreshSession, session, signIn, signOut } from './api.js';
import { link, question, toast, useLoad } from './hooks.js';
import { Empty, Field, Form, Icon, Loaded, Notice } from './components.js';

const THEME = 'kringle.theme';
const THEME_ICON = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zv18M12 8h7M12 12h9M12 16h7';
const SIGN_OUT_ICON = 'M10 4H5v16h5M15 8l4 4-4 4M19 12H9';
const TOAST_MILLIS = 5000;
const GATEWAYS_MILLIS = 60_000;
const MAX_OFFERED = 5;

/** A page that cannot be loaded shows its error, and does not affect the others. */
async function loadPages() {
  const pages = await Promise.all((await get('/console/pages.json')).map((file) =>
    import(`./pages/${file}`).then((module) => module.default, (error) => ({
      path: file,
      title: file,
      order: Number.MAX_VALUE,
      allowed: () => true,
      view: () => html`<${Notice} tone="bad">This page could not be loaded: ${error.message}<//>`,
    }))));
  return pages.sort((one, other) => one.order - other.order);
}

function useAddress() {
  const [, setHash] = useState();
  useLayoutEffect(() => {
    const update = () => setHash(location.hash);
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  const [, path, query] = /^#?\/?([^?]*)(.*)$/.exec(location.hash);
  return { path, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

const systemTheme = () => (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');

/** Choosing the system's theme removes the preference, so that the console follows the system again. */
function switchTheme() {
  const next = (localStorage.getItem(THEME) ?? systemTheme()) === 'dark' ? 'light' : 'dark';
  if (next === systemTheme()) localStorage.removeItem(THEME);
  else localStorage.setItem(THEME, next);
  applyTheme();
}

function applyTheme() {
  document.documentElement.style.colorScheme = localStorage.getItem(THEME) ?? '';
}

const Brand = () => html`<span class="brand"><img src="/console/icon.svg" alt="" />Kringle</span>`;

function SignIn({ reason }) {
  const [token, setToken] = useState('');
  const [error, setError] = useState(reason);
  useEffect(() => {
    document.title = 'Sign in · Kringle';
    document.querySelector('input').focus();
    question.set(null);
    toast.set(null);
  }, []);
  return html`
    <main class="sign-in">
      <${Brand} />
      <section class="card">
        <${Form} onSubmit=${() => signIn(token.trim()).catch((failure) => setError(failure.message))}>
          <h1>Sign in to ${location.host}</h1>
          <${Field} label="Access token" type="password" required value=${token} onChange=${setToken} />
          ${error && html`<${Notice} tone="bad">${error}<//>`}
          <button class="primary">Sign in</button>
          <p class="muted">
            An administrator creates tokens with <code>kringle token create</code>. The first token is in the
            file <code>admin-token</code> in the node's data directory.
          </p>
        <//>
      </section>
    </main>`;
}

function Confirmation() {
  const asked = question.use();
  const dialog = useRef();
  useEffect(() => {
    dialog.current?.showModal();
  }, [asked]);
  function closed(event) {
    question.set(null);
    asked.resolve(event.target.returnValue === 'yes');
  }
  return asked && html`
    <dialog ref=${dialog} onClose=${closed} aria-labelledby="question">
      <h2 id="question">${asked.title}</h2>
      <p>${asked.text}</p>
      <div class="actions">
        <button onClick=${() => dialog.current.close()}>Cancel</button>
        <button class="primary danger" onClick=${() => dialog.current.close('yes')}>${asked.label}</button>
      </div>
    </dialog>`;
}

/** An error stays until it is dismissed. */
function Toast() {
  const shown = toast.use();
  useEffect(() => {
    const timer = shown?.tone === 'ok' && setTimeout(() => toast.set(null), TOAST_MILLIS);
    return () => clearTimeout(timer);
  }, [shown]);
  return html`
    <div class="toast" aria-live="polite">
      ${shown && html`
        <${Notice} tone=${shown.tone}>
          <span>${shown.text}</span><button class="plain" onClick=${() => toast.set(null)}>Dismiss</button>
        <//>`}
    </div>`;
}

function Page({ page, parameters }) {
  const [error, retry] = useErrorBoundary();
  return error
    ? html`<${Notice} tone="bad"><span>This page failed: ${error.message}</span><button onClick=${retry}>Try again</button><//>`
    : html`<${page.view} ...${{ parameters }} />`;
}

function Frame({ caller, pages }) {
  const { path, parameters } = useAddress();
  const offered = pages.filter((each) => each.allowed());
  const page = path ? offered.find((each) => each.path === path) : offered[0];
  const main = useRef();
  useEffect(() => {
    document.title = `${page?.title ?? 'Console'} · Kringle`;
    scrollTo(0, 0);
  }, [page]);
  // A link that had the focus may be gone after navigating, which would send keyboard users back to the top.
  useEffect(() => {
    if (location.hash && document.activeElement === document.body) main.current.focus({ preventScroll: true });
  }, [location.hash]);
  return html`
    <div class="frame">
      <button class="skip" onClick=${() => main.current.focus()}>Skip to content</button>
      <aside>
        <${Brand} />
        <nav aria-label="Pages">
          ${offered.map((each) => html`
            <a href=${link(each.path)} aria-current=${each === page ? 'page' : undefined}>
              <${Icon} shape=${each.icon} />${each.title}
            </a>`)}
        </nav>
        <div class="account">
          <p>
            <strong>${caller.open ? 'No token required' : caller.name}</strong>
            <span>${caller.open ? location.host : caller.roles.join(', ')}</span>
          </p>
          <button aria-label="Switch theme" title="Switch theme" onClick=${switchTheme}><${Icon} shape=${THEME_ICON} /></button>
          ${!caller.open && html`
            <button aria-label="Sign out" title="Sign out" onClick=${() => signOut()}><${Icon} shape=${SIGN_OUT_ICON} /></button>`}
        </div>
      </aside>
      <main ref=${main} tabindex="-1">
        ${page ? html`<${Page} key=${page.path} page=${page} parameters=${parameters} />` : html`
          <${Empty} title=${offered.length ? 'This page is not available' : 'This token has nothing to show'}>
            The page does not exist, or needs another role. Most pages need the role read or monitor.
          <//>`}
      </main>
    </div>`;
}

/** Links to the same page on the other nodes, as they were last known. */
function OtherNodes({ urls = [] }) {
  const others = urls.filter((url) => /^https?:/.test(url) && url !== location.origin).slice(0, MAX_OFFERED);
  return others.length > 0 && html`
    <span> Or open ${others.map((url, index) => html`${index > 0 && ', '}<a href=${`${url}/${location.hash}`}>${url}</a>`)}.</span>`;
}

function Console() {
  const { caller, signedOut, reason } = session.use();
  const isReachable = reachable.use();
  const pages = useLoad(loadPages, [], 0);
  const { error, reload } = useLoad(async () => signedOut || refreshSession(), [signedOut], 2000);
  const gateways = useLoad(async () => caller && get('/v1/gateways'), [caller], GATEWAYS_MILLIS);
  if (signedOut) return html`<${SignIn} reason=${reason} />`;
  return html`
    <div class=${isReachable ? '' : 'offline'}>
      ${!isReachable && html`
        <div class="banner" role="alert">
          <strong>The node at ${location.host} is unreachable.</strong> What you see may be out of date. Reconnecting…
          <${OtherNodes} urls=${gateways.data?.urls} />
        </div>`}
      <${Loaded} from=${caller ? pages : { error, reload }}>${(all) => html`<${Frame} caller=${caller} pages=${all} />`}<//>
      <${Confirmation} />
      <${Toast} />
    </div>`;
}

applyTheme();
render(html`<${Console} />`, document.getElementById('console'));
