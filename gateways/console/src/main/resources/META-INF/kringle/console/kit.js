// Everything that a page may import. docs/internals/how-to-add.md describes how to write a page.

export { html, useEffect, useMemo, useRef, useState } from './lib/preact.js';
export { ApiError, can, canUseNames, events, get, path, request, session } from './api.js';
export { go, link, perform, useLoad, usePaging } from './hooks.js';
export * from './components.js';
export * as format from './format.js';
