/** What the page shows. It is in the fragment of the URL, so that links, Reload and Back work. */

import { groupKey } from './cluster.js';

/**
 * An empty text stands for all, or for none.
 * @typedef {{ namespace: string, group: string, search: string, node: string, state: string, change: string,
 *   member: string }} Route group is the key of a group; change is such a key, "@" and a view; member is the id of a
 *   member in that change, or else the key of a group, ":" and the id
 */

/** @returns {Route} */
export function route() {
  const parameters = new URLSearchParams(location.hash.slice(1));
  const part = (/** @type {keyof Route} */ name) => parameters.get(name) ?? '';
  const namespace = part('namespace');
  const group = part('group');
  return {
    namespace,
    // somebody who types the URL need not repeat the namespace
    group: namespace === '' || group === '' || group.includes('/') ? group : groupKey({ namespace, group }),
    search: part('search'),
    node: part('node'),
    state: part('state'),
    change: part('change'),
    member: part('member'),
  };
}

/**
 * Changes the URL, and tells the page as if the user had done it.
 * @param {Partial<Route>} changes
 * @param {{ replaces?: boolean }} [options] replaces is for a small step, which Back should skip
 */
export function navigate(changes, { replaces = false } = {}) {
  const parts = Object.entries({ ...route(), ...changes }).filter(([, value]) => value !== '');
  const fragment = parts.length === 0 ? '' : `#${new URLSearchParams(parts)}`.replaceAll('%2F', '/');
  if (fragment === location.hash) return;
  history[replaces ? 'replaceState' : 'pushState'](null, '', location.pathname + location.search + fragment);
  dispatchEvent(new PopStateEvent('popstate'));
}

/** @param {string} namespace empty for all */
export function showNamespace(namespace) {
  navigate({ namespace, group: '', change: '', member: '' });
}
