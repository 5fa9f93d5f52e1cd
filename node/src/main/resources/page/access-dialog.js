/** Asks for a token and a namespace: if the node refuses the viewer, or if the viewer wants others. */

import { html, nothing, render } from './lit-html/lit-html.js';
import { route, showNamespace } from './route.js';
import { setToken, signOut, token } from './token.js';

const SUGGESTED = 'namespaces';

/** @param {string[]} namespaces those that the node has suggested for this token */
export function rememberNamespaces(namespaces) {
  sessionStorage.setItem(SUGGESTED, namespaces.join());
}

export class AccessDialog {
  #isRefused = false;

  /** @param {HTMLDialogElement} dialog */
  constructor(dialog) {
    this.dialog = dialog;
    // after a refusal there is no page to return to
    dialog.addEventListener('cancel', (event) => {
      if (this.#isRefused) event.preventDefault();
    });
  }

  /** @param {import('./api.js').Refused | null} refusal null if the viewer has asked for the form */
  open(refusal) {
    if (this.dialog.open) return;
    this.#isRefused = refusal !== null;
    const needsToken = refusal?.status === 401;
    const suggested = sessionStorage.getItem(SUGGESTED)?.match(/[^,]+/g) ?? [];
    render(
      html`<form class="sheet" @submit=${(/** @type {SubmitEvent} */ event) => this.#submit(event)}>
        <h2 id="access-title">${needsToken ? 'Who are you?' : 'Token and namespace'}</h2>
        ${refusal === null ? nothing : html`<p>${explain(refusal)}</p>`}
        <label for="token">Token</label>
        <input id="token" type="password" ?required=${needsToken} autocomplete="off" placeholder=${needsToken || token() === null ? '' : 'Keep the current one'}>
        <label for="namespace">Namespace</label>
        <input id="namespace" list="suggested" .value=${route().namespace} placeholder="All" autocomplete="off" autocapitalize="none" spellcheck="false">
        <datalist id="suggested">${suggested.map((name) => html`<option value=${name}></option>`)}</datalist>
        <button type="submit">Continue</button>
        ${refusal === null ? html`<button type="button" @click=${() => this.dialog.close()}>Cancel</button>` : nothing}
        ${refusal !== null && token() !== null ? html`<button type="button" @click=${signOut}>Sign out</button>` : nothing}
      </form>`,
      this.dialog,
    );
    this.dialog.showModal();
  }

  /** @param {SubmitEvent} event */
  #submit(event) {
    event.preventDefault();
    const value = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (this.dialog.querySelector(id)).value.trim();
    if (value('#token') !== '') {
      setToken(value('#token'));
      rememberNamespaces([]);
    }
    if (value('#namespace') !== route().namespace) showNamespace(value('#namespace'));
    location.reload();
  }
}

/** @param {import('./api.js').Refused} refusal */
function explain(refusal) {
  if (refusal.status !== 401) return `${refusal.message}. Enter another namespace, or another token.`;
  const why = token() === null ? 'This cluster requires a token.' : `This token was not accepted: ${refusal.message}.`;
  return html`${why} <code>gm ui</code> opens this page with your own rights.`;
}
