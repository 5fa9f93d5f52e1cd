/** Shows who joined, left or changed with a view, and the evidence for removals, as in `gm explain`. */

import { html, render } from './lit-html/lit-html.js';
import { get, groupPath, Refused } from './api.js';
import { events } from './events.js';
import { memberState } from './member-state.js';
import { count, number, time } from './words.js';
import { WindowedList } from './windowed-list.js';

/**
 * @typedef {import('./cluster.js').Change} Change
 * @typedef {{ memberId: string, incarnation: number, reason: string }} Gone
 * @typedef {import('./cluster.js').Member} Joined
 * @typedef {{ by: string, path: string, result: string }} Probe
 * @typedef {{ memberId: string, incarnation: number, view: number, reason: string, monitor: string,
 *   committedBy: string, removedAt: string, lastAckMillisAgo?: number, probes: Probe[],
 *   monitorHealth: Record<string, number>, command?: { exitCode: number, ranMillis: number } }} Removal
 */

/** @param {number} millis */
const seconds = (millis) => `${(millis / 1000).toFixed(1)} s`;

/**
 * The whole change: the first event after the previous view.
 * @param {Change} change
 * @returns {Promise<{ joined: Joined[], left: Gone[], amended?: Joined[] } | null>} null if the nodes no longer have it
 */
async function wholeChange(change) {
  for await (const event of events(`${groupPath(change)}?watch=true&consistency=stale`, { after: String(change.view - 1) })) {
    return event.event === 'view' && event.data !== null ? JSON.parse(event.data) : null;
  }
  return null;
}

export class EvidenceDialog {
  /** @type {Change | null} */
  #change = null;
  /** @type {Gone | Joined | null} */
  #member = null;
  /** @type {Set<Joined>} */
  #amended = new Set();

  /** @param {HTMLDialogElement} dialog */
  constructor(dialog) {
    this.dialog = dialog;
    // a click outside the dialog closes it
    dialog.addEventListener('click', (event) => {
      if (event.target === dialog) dialog.close();
    });
    render(
      html`<div class="sheet">
        <div class="heading">
          <h2 id="evidence-title"></h2>
          <button type="button" class="close" aria-label="Close" @click=${() => dialog.close()}>Close</button>
        </div>
        <p class="summary"></p>
        <div class="list" aria-label="Members"></div>
        <div class="record" aria-live="polite"></div>
      </div>`,
      dialog,
    );
    /** @param {string} selector */
    const part = (selector) => /** @type {HTMLElement} */ (dialog.querySelector(selector));
    this.title = part('h2');
    this.summary = part('.summary');
    this.record = part('.record');
    /** @type {WindowedList<Gone | Joined>} */
    this.list = new WindowedList(part('.list'), {
      row: (member) => html`<span class="name">${member.memberId}</span><span class="reason">${'reason' in member ? member.reason : this.#amended.has(member) ? memberState(member, this.#change?.leader ?? null) : 'joined'}</span>`,
      key: (member) => member.incarnation,
      empty: () => '',
      choose: (member) => this.#explain(member),
      isChosen: (member) => member === this.#member,
    });
  }

  /**
   * @param {Change} change
   * @param {number} now
   */
  async open(change, now) {
    this.#change = change;
    this.title.textContent = `${change.groupKey}, view ${change.view}`;
    this.summary.textContent = `${change.summary}${change.at === null ? '' : `, ${time(change.at, now)}`}`;
    this.#show([], html`<p>Asking…</p>`);
    this.dialog.showModal();
    try {
      const whole = await wholeChange(change);
      if (this.#change !== change) return;
      if (whole === null) this.#show([], html`<p>The nodes no longer have the members of this change: it is too old.</p>`);
      else {
        this.#amended = new Set(whole.amended);
        const members = [...whole.left, ...whole.joined, ...this.#amended];
        this.#show(members, members.length > 0 ? html`` : html`<p>No member has changed.</p>`);
        if (members.length > 0) await this.#explain(members[0]);
      }
    } catch (problem) {
      if (this.#change === change) this.#show([], html`<p>${/** @type {Error} */ (problem).message}</p>`);
    }
  }

  /**
   * @param {(Gone | Joined)[]} members
   * @param {unknown} record
   */
  #show(members, record) {
    this.#member = null;
    this.list.element.hidden = members.length < 2;
    this.list.show(members);
    render(record, this.record);
  }

  /** @param {Gone | Joined} member */
  async #explain(member) {
    const change = this.#change;
    if (change === null) return;
    this.#member = member;
    this.list.show(this.list.items);
    if (!('reason' in member)) {
      render(joined(member, change.leader), this.record);
      return;
    }
    /** @type {unknown} */
    let text;
    try {
      /** @type {Removal} */
      const removal = await get(`${groupPath(change)}/removals/${encodeURIComponent(member.memberId)}`);
      text = removal.incarnation === member.incarnation ? evidence(removal) : html`<p>${member.memberId} joined again and was removed again in view ${removal.view}. Only that removal is on record.</p>`;
    } catch (problem) {
      const isForgotten = problem instanceof Refused && problem.status === 404;
      text = html`<p>${isForgotten ? `The evidence of ${member.memberId} is no longer on record.` : /** @type {Error} */ (problem).message}</p>`;
    }
    if (this.#member === member) render(text, this.record);
  }
}

/** @param {[string, string][]} facts without a value are left out */
function list(facts) {
  return html`<dl>${facts.filter(([, value]) => value !== '').map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/**
 * @param {Joined} member
 * @param {string | null} leader
 */
function joined(member, leader) {
  return html`<h3>${member.memberId}</h3>
    ${list([
      ['State', memberState(member, leader)],
      ['Address', member.address],
      ['Monitor', member.monitor],
      ['Agent', member.hasAgent ? 'yes' : 'none'],
      ...Object.entries(member.metadata),
      ['Incarnation', String(member.incarnation)],
    ])}`;
}

/** @param {Removal} removal */
function evidence(removal) {
  const health = removal.monitorHealth;
  const over = health.leaseOverMillis;
  const facts = list([
    ['Reason', removal.reason],
    ['Command', removal.command === undefined ? '' : `exited with ${removal.command.exitCode} after ${seconds(removal.command.ranMillis)}`],
    ['Removed at', removal.removedAt.replace('T', ' ')],
    ['Last heard', removal.lastAckMillisAgo === undefined ? '' : `${seconds(removal.lastAckMillisAgo)} before`],
    ['Lease', over === undefined ? '' : over < 0 ? `had ${seconds(-over)} left` : `expired ${seconds(over)} before the removal`],
    ['Monitor', removal.monitor],
    ['Its members', health.membersMonitored === undefined ? '' : `${number(health.membersSilent ?? 0)} of ${number(health.membersMonitored)} silent`],
    ['Its health', health.acksLastWindow === undefined ? '' : `${count(health.acksLastWindow, 'answer')} in the last 5 s, at most ${number(health.loopLagMillis ?? 0)} ms late`],
    ['Committed by', removal.committedBy],
    ['Incarnation', String(removal.incarnation)],
  ]);
  return html`<h3>${removal.memberId}</h3>
    ${facts}
    ${removal.probes.length === 0
      ? ''
      : html`<table>
          <thead><tr><th scope="col">Probed by</th><th scope="col">Path</th><th scope="col">Result</th></tr></thead>
          <tbody>${removal.probes.map((probe) => html`<tr><td>${probe.by}</td><td>${probe.path}</td><td>${probe.result}</td></tr>`)}</tbody>
        </table>`}`;
}
