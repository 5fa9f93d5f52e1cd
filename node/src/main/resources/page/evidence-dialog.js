/** Shows who joined, left or changed with a view, and the evidence for removals, as in `gm explain`. */

import { html, render } from './lit-html/lit-html.js';
import { get, groupPath, hasStatus, whyUnknown } from './api.js';
import { groupOf } from './cluster.js';
import { closeByUrl, closeDrawer } from './drawer.js';
import { events } from './events.js';
import { factList, memberFacts } from './facts.js';
import { memberState } from './member-state.js';
import { name } from './name.js';
import { navigate } from './route.js';
import { count, moment, number } from './words.js';
import { WindowedList } from './windowed-list.js';

/**
 * @typedef {{ namespace: string, group: string, view: number }} Change
 * @typedef {{ memberId: string, incarnation: number, reason: string }} Gone
 * @typedef {import('./cluster.js').Member} Joined
 * @typedef {{ by: string, path: string, result: string }} Probe
 * @typedef {{ memberId: string, incarnation: number, view: number, reason: string, monitor: string,
 *   committedBy: string, removedAt: string, lastAckMillisAgo?: number, probes: Probe[],
 *   monitorHealth: Record<string, number>, command?: { exitCode: number, ranMillis: number } }} Removal
 */

/** @param {number} millis */
const seconds = (millis) => `${(millis / 1000).toFixed(1)} s`;

/** The stream of a group that was deleted may have no event at all. */
const EVENT_MILLIS = 2000;

/**
 * The whole change: the first event after the previous view.
 * @param {Change} change
 * @returns {Promise<{ joined: Joined[], left: Gone[], amended?: Joined[], leader?: string, summary: string } | null>} null
 *   if the nodes no longer have it
 */
async function wholeChange(change) {
  const ending = new AbortController();
  let timer = 0;
  let isQuiet = false;
  const heard = () => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      isQuiet = true;
      ending.abort();
    }, EVENT_MILLIS);
  };
  try {
    for await (const event of events(`${groupPath(change)}?watch=true&consistency=stale`, { after: String(change.view - 1), heard, ending })) {
      const whole = event.event === 'view' && event.data !== null ? JSON.parse(event.data) : null;
      return whole?.view === change.view ? whole : null;
    }
  } catch (problem) {
    if (!isQuiet) throw problem;
  }
  return null;
}

export class EvidenceDialog {
  /** @type {Change | null} */
  #change = null;
  #shown = '';
  #wantedMember = '';
  /** @type {string | null} */
  #leader = null;
  /** @type {Gone | Joined | null} */
  #member = null;
  /** @type {Set<Joined>} */
  #amended = new Set();

  /** @param {HTMLDialogElement} dialog */
  constructor(dialog) {
    this.dialog = dialog;
    closeByUrl(dialog);
    render(
      html`<div class="sheet">
        <div class="heading">
          <h2 id="evidence-title"></h2>
          <button type="button" class="close" aria-label="Close" @click=${closeDrawer}>Close</button>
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
      row: (member) => html`<span class="name">${name(member.memberId)}</span><span class="reason">${'reason' in member ? member.reason : this.#amended.has(member) ? memberState(member, this.#leader) : 'joined'}</span>`,
      key: (member) => member.incarnation,
      empty: () => '',
      choose: (member) => navigate({ member: member.memberId }, { replaces: true }),
      isChosen: (member) => member === this.#member,
    });
  }

  /**
   * @param {string} wanted the key of a group, "@" and a view; empty for none
   * @param {string} memberId the member to explain; empty for the first
   */
  show(wanted, memberId) {
    const hasOtherMember = memberId !== this.#wantedMember;
    this.#wantedMember = memberId;
    if (wanted !== this.#shown) {
      this.#shown = wanted;
      const [, key, view] = /^(.+)@(\d+)$/.exec(wanted) ?? [];
      this.#change = key === undefined ? null : { ...groupOf(key), view: Number(view) };
      if (this.#change === null) this.dialog.close();
      else void this.#open(key, this.#change);
    } else if (hasOtherMember) void this.#explain();
  }

  /**
   * @param {string} key
   * @param {Change} change
   */
  async #open(key, change) {
    this.title.textContent = `${key}, view ${change.view}`;
    this.summary.textContent = '';
    this.#show([], html`<p>Asking…</p>`);
    if (!this.dialog.open) this.dialog.showModal();
    try {
      const whole = await wholeChange(change);
      if (this.#change !== change) return;
      if (whole === null) this.#show([], html`<p>The nodes no longer have this change: it is too old, or its group was deleted.</p>`);
      else {
        this.summary.textContent = whole.summary;
        this.#leader = whole.leader ?? null;
        this.#amended = new Set(whole.amended);
        const members = [...whole.left, ...whole.joined, ...this.#amended];
        this.#show(members, members.length > 0 ? html`` : html`<p>No member has changed.</p>`);
        await this.#explain();
      }
    } catch (problem) {
      if (this.#change === change) this.#show([], html`<p>${whyUnknown(problem)}</p>`);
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

  async #explain() {
    const change = this.#change;
    const member = this.list.items.find((one) => one.memberId === this.#wantedMember) ?? this.list.items.at(0);
    if (change === null || member === undefined) return;
    this.#member = member;
    this.list.show(this.list.items);
    if (!('reason' in member)) {
      render(memberFacts(member, memberState(member, this.#leader)), this.record);
      return;
    }
    /** @type {unknown} */
    let text;
    try {
      /** @type {Removal} */
      const removal = await get(`${groupPath(change)}/removals/${encodeURIComponent(member.memberId)}?consistency=stale`);
      text = removal.incarnation === member.incarnation ? evidence(removal) : html`<p>${member.memberId} joined again and was removed again in view ${removal.view}. Only that removal is on record.</p>`;
    } catch (problem) {
      text = html`<p>${hasStatus(problem, 404) ? `The evidence of ${member.memberId} is no longer on record.` : whyUnknown(problem)}</p>`;
    }
    if (this.#member === member) render(text, this.record);
  }
}

/** @param {Removal} removal */
function evidence(removal) {
  const health = removal.monitorHealth;
  const over = health.leaseOverMillis;
  const facts = factList([
    ['Reason', removal.reason],
    ['Command', removal.command === undefined ? '' : `exited with ${removal.command.exitCode} after ${seconds(removal.command.ranMillis)}`],
    ['Removed at', moment(Date.parse(removal.removedAt))],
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
          <tbody>${removal.probes.map((probe) => html`<tr><td>${probe.by}</td><td>${probe.path}</td><td>${probe.result.replace(/(\d+) ms ago/, (_, millis) => `${seconds(Number(millis))} before`)}</td></tr>`)}</tbody>
        </table>`}`;
}
