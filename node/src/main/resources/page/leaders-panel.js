/** A timeline of each group's leaders. A row opens the list of its terms. */

import { html, render } from './lit-html/lit-html.js';
import { Terms } from './terms.js';
import { duration, moment, time } from './words.js';
import { name, shorten } from './name.js';
import { WindowedList } from './windowed-list.js';

/**
 * @typedef {import('./cluster.js').Group} Group
 * @typedef {import('./terms.js').Term} Term
 */

/** Unless the user has chosen a span, it grows with the record, up to this. */
const DAY_MILLIS = 24 * 3600 * 1000;
const TICKS = 4;

/** @param {Term} term */
const isAlarming = (term) => term.reason === 'crashed' || term.reason === 'evicted';

/** @param {Term} term */
function describe(term) {
  const since = `${term.earlier ? 'before ' : ''}${moment(term.since)}`;
  return term.until === null
    ? `${term.memberId} leads since ${since}`
    : `${term.memberId} led from ${since} to ${moment(term.until)}, and ${term.why}`;
}

export class LeadersPanel {
  #now = 0;
  #oldest = Infinity;
  #isChosen = false;
  /** @type {string | null} */
  #unknown = '';

  /**
   * @param {HTMLElement} element
   * @param {HTMLDialogElement} dialog
   * @param {() => void} changed is called when the panel must be drawn again
   */
  constructor(element, dialog, changed) {
    this.terms = new Terms(changed);
    this.dialog = dialog;
    this.axis = /** @type {HTMLElement} */ (element.querySelector('.axis'));
    this.span = /** @type {HTMLSelectElement} */ (element.querySelector('select'));
    this.span.addEventListener('input', () => {
      this.#isChosen = true;
      changed();
    });
    dialog.addEventListener('click', (event) => {
      if (event.target === dialog) dialog.close();
    });
    /** @type {WindowedList<Group>} */
    this.list = new WindowedList(/** @type {HTMLElement} */ (element.querySelector('.list')), {
      row: (group) => this.#row(group),
      key: (group) => group.key,
      label: (group) => `${group.key}: ${this.terms.of(group).terms.slice(0, 2).map(describe).join('. ')}`,
      empty: () => this.#unknown ?? 'No groups yet.',
      choose: (group) => this.#open(group),
    });
  }

  /**
   * @param {readonly Group[]} groups
   * @param {number} now
   * @param {string | null} unknown why the groups are not known, if they are not
   */
  show(groups, now, unknown) {
    this.#now = now;
    this.#unknown = unknown;
    if (!this.#isChosen) {
      const wanted = Math.min(DAY_MILLIS, now - this.#oldest);
      this.span.selectedIndex = [...this.span.options].findIndex((option) => Number(option.value) * 1000 >= wanted);
    }
    this.list.show(groups);
    const ticks = Array.from({ length: TICKS }, (_, tick) => now - this.#spanMillis * (1 - tick / TICKS));
    render(html`${ticks.map((at) => html`<span>${time(at, now - 1)}</span>`)}`, this.axis);
  }

  get #spanMillis() {
    return Number(this.span.value) * 1000;
  }

  /** @param {Group} group */
  #row(group) {
    const { terms, problem } = this.terms.of(group);
    this.#oldest = Math.min(this.#oldest, terms.at(-1)?.since ?? Infinity);
    const from = this.#now - this.#spanMillis;
    const percent = (/** @type {number} */ at) => Math.min(100, Math.max(0, (100 * (at - from)) / this.#spanMillis));
    // the oldest first, so that a short term is drawn over the end of the one before
    const shown = terms.filter((term) => (term.until ?? Infinity) > from).reverse();
    // styles are set as a property, because the content security policy forbids them in markup
    return html`<span class="name">${name(group.key)}</span
      ><span class="track">${problem ??
      shown.map(
        (term) => html`<span
          class="term"
          data-ended=${term.until === null ? 'no' : isAlarming(term) ? 'badly' : 'yes'}
          title=${describe(term)}
          .style=${`left: ${percent(term.since)}%; right: ${100 - percent(term.until ?? Infinity)}%`}
          >${shorten(term.memberId)}${term.reason === '' ? '' : html` <i>${term.why.split(':')[0]}</i>`}</span>`,
      )}</span>`;
  }

  /** @param {Group} group */
  #open(group) {
    const { terms, problem } = this.terms.of(group);
    render(
      html`<div class="sheet">
        <div class="heading">
          <h2 id="terms-title">Who led ${group.key}</h2>
          <button type="button" class="close" @click=${() => this.dialog.close()}>Close</button>
        </div>
        <div class="record" tabindex="0">
          ${problem !== null || terms.length === 0
            ? html`<p>${problem ?? 'Nobody has led this group.'}</p>`
            : html`<table>
                <thead><tr><th scope="col">Leader</th><th scope="col">From</th><th scope="col">For</th><th scope="col">Why it ended</th></tr></thead>
                <tbody>${terms.map(
                  (term) => html`<tr>
                    <td><b>${term.memberId}</b><br /><span class="time">token ${term.token}</span></td>
                    <td class="when">${term.earlier ? 'before ' : ''}${moment(term.since)}</td>
                    <td class="when">${term.earlier ? '> ' : ''}${duration((term.until ?? this.#now) - term.since)}</td>
                    <td data-alarming=${isAlarming(term)}>${term.until === null ? 'still leads' : term.why}</td>
                  </tr>`,
                )}</tbody>
              </table>`}
        </div>
      </div>`,
      this.dialog,
    );
    this.dialog.showModal();
  }
}
