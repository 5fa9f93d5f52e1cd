/** The members that may be removed next. */

import { html, render } from './lit-html/lit-html.js';
import { groupKey } from './cluster.js';
import { name } from './name.js';
import { number } from './words.js';
import { WindowedList } from './windowed-list.js';

/** @typedef {import('./live.js').Silent} Silent */

export class SilentPanel {
  #why = '';

  /** @param {HTMLElement} element */
  constructor(element) {
    this.note = /** @type {HTMLElement} */ (element.querySelector('.note'));
    /** @type {WindowedList<Silent>} */
    this.list = new WindowedList(/** @type {HTMLElement} */ (element.querySelector('.list')), {
      row: (member) =>
        html`<span class="name">${name(member.memberId)}</span
          ><span class="group">${name(groupKey(member))}</span
          ><span class="monitor">${member.monitor}</span
          ><span class="missed" data-alarming="true">${Math.min(member.missed, member.misses)} of ${member.misses}</span>`,
      key: (member) => member.incarnation,
      label: (member) => `${member.memberId} of ${groupKey(member)} missed ${member.missed} of ${member.misses} heartbeats`,
      empty: () => this.#why,
    });
  }

  /**
   * @param {{ members: Silent[], byGroup: Map<string, number> }} silent the first 1,000, and the count of all
   * @param {string | null} group the only one to show
   * @param {string | null} unknown why they are not known, if they are not
   */
  show({ members, byGroup }, group, unknown) {
    const shown = group === null ? members : members.filter((member) => groupKey(member) === group);
    const total = group === null ? [...byGroup.values()].reduce((sum, each) => sum + each, 0) : (byGroup.get(group) ?? 0);
    this.#why = unknown ?? (total > 0 ? '' : 'Nobody.');
    this.list.show(shown);
    const cut = shown.length < total ? `; ${number(shown.length)} are listed here, and all under Members` : '';
    render(html`${total > 0 ? html`<span data-alarming="true">${number(total)}</span>${cut}` : ''}`, this.note);
  }
}
