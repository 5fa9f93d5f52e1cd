/** Shows a name so that its end stays visible: the pods of one Deployment differ only there. */

import { html } from './lit-html/lit-html.js';
import { route } from './route.js';

const END_CHARACTERS = 6;
const LONG_NAME = /[\w.-]{24,}/g;
/** A page of one namespace need not repeat it in each row. */
const showsNamespaces = route().namespace === '';

/**
 * Cuts the middle out of the long names in a text.
 * @param {string} text
 */
export function shorten(text) {
  return text.replace(LONG_NAME, (id) => `${id.slice(0, 8)}…${id.slice(-END_CHARACTERS)}`);
}

/**
 * If there is too little room, the namespace of a group is cut first, and then the middle.
 * @param {string} text the id of a member, or the key of a group
 */
export function name(text) {
  const start = text.indexOf('/') + 1;
  const end = text.length - (text.length - start > 2 * END_CHARACTERS ? END_CHARACTERS : 0);
  return html`<span class="parts" title=${text}
    >${start === 0 || !showsNamespaces ? '' : html`<span class="prefix">${text.slice(0, start - 1)}</span><span>/</span>`}<span class="middle">${text.slice(start, end)}</span><span>${text.slice(end)}</span></span>`;
}
