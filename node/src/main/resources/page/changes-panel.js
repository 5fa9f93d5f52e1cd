/** The latest changes, newest first, one line per view. */

import { html, render } from './lit-html/lit-html.js';
import { number, time } from './words.js';
import { name, shorten } from './name.js';
import { WindowedList } from './windowed-list.js';

/** @typedef {import('./cluster.js').Change} Change */

export class ChangesPanel {
  /** @type {string | null} the newest change shown while the user is reading */
  #heldKey = null;
  #now = 0;
  /** Since when the list is complete; empty if it always was. */
  #since = '';
  /** @type {string | null} */
  #unknown = '';

  /**
   * @param {HTMLElement} element
   * @param {(change: Change) => void} choose
   */
  constructor(element, choose) {
    this.note = /** @type {HTMLElement} */ (element.querySelector('.note'));
    /** @type {WindowedList<Change>} */
    this.list = new WindowedList(/** @type {HTMLElement} */ (element.querySelector('.list')), {
      row: (change) => this.#row(change),
      key: (change) => change.key,
      empty: () => this.#unknown ?? (this.#since ? `No changes ${this.#since}.` : 'No changes yet. Joins and removals will be listed here.'),
      choose,
    });
  }

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {string | null} group the only one to show
   * @param {number} now
   * @param {string | null} unknown why the changes are not known, if they are not
   */
  show({ changes: oldestFirst, forgottenBefore }, group, now, unknown) {
    this.#since = forgottenBefore === null ? '' : `since ${time(forgottenBefore, now)}`;
    this.#unknown = unknown;
    this.#now = now;
    const changes = (group === null ? oldestFirst : oldestFirst.filter((change) => change.groupKey === group)).toReversed();
    // rows don't move while the user is reading or aiming at one
    if (!this.list.isInUse) this.#heldKey = null;
    else this.#heldKey ??= changes[0]?.key ?? null;
    const held = this.#heldKey === null ? 0 : Math.max(0, changes.findIndex((change) => change.key === this.#heldKey));
    this.list.show(held === 0 ? changes : changes.slice(held));
    render(held === 0 ? html`${this.#since}` : html`<button type="button" class="newer" @click=${() => this.#release(changes)}>${number(held)} newer</button>`, this.note);
  }

  /** @param {Change[]} changes */
  #release(changes) {
    this.#heldKey = null;
    this.list.element.scrollTop = 0;
    this.list.show(changes);
    render(html``, this.note);
  }

  /** @param {Change} change */
  #row(change) {
    return html`<span class="time">${change.at === null ? '' : time(change.at, this.#now)}</span
      ><span class="name">${name(change.groupKey)}</span
      ><span class="what" data-alarming=${'crashed' in change.left || 'evicted' in change.left} title=${change.summary}><span class="view">view ${change.view}: </span>${shorten(change.summary)}</span>`;
  }
}
