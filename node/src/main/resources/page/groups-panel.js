/** The groups, those in trouble first: members now and an hour ago, who leads, and for how long. */

import { html, render } from './lit-html/lit-html.js';
import { count, duration, number } from './words.js';
import { name } from './name.js';
import { WindowedList } from './windowed-list.js';

/** @typedef {import('./cluster.js').Group & { past: import('./cluster.js').Past, silent: number }} ShownGroup */

/**
 * How many members a group lost, or is about to lose.
 * @param {ShownGroup} group
 */
function hurt(group) {
  return group.past.crashedLately + group.silent;
}

const NAMES = new Intl.Collator('en', { numeric: true });

export class GroupsPanel {
  /** @type {Map<string, number>} the place of each group by its name */
  #places = new Map();
  /** @type {string | null} */
  #chosen = null;
  #now = 0;
  /** Stands before a count of crashes that may be too low. */
  #atLeast = '';
  /** @type {Map<string, import('./live.js').Shards>} */
  #shards = new Map();
  /** @type {string | null} */
  #unknown = '';

  /**
   * @param {HTMLElement} element
   * @param {(group: string | null) => void} choose a group, or none
   */
  constructor(element, choose) {
    this.note = /** @type {HTMLElement} */ (element.querySelector('.note'));
    this.choose = choose;
    /** @type {WindowedList<ShownGroup>} */
    this.list = new WindowedList(/** @type {HTMLElement} */ (element.querySelector('.list')), {
      row: (group) => this.#row(group),
      key: (group) => group.key,
      label: (group) => this.#label(group),
      empty: () => this.#unknown ?? html`No groups yet. Join one: <code>gm join demo --id a</code>`,
      choose: (group) => choose(group.key === this.#chosen ? null : group.key),
      isChosen: (group) => group.key === this.#chosen,
    });
  }

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {Map<string, number>} silent how many members of each group miss heartbeats
   * @param {Map<string, import('./live.js').Shards>} shards
   * @param {string | null} chosen
   * @param {number} now
   * @param {string | null} unknown why the groups are not known, if they are not
   */
  show(cluster, silent, shards, chosen, now, unknown) {
    this.#unknown = unknown;
    this.#chosen = chosen;
    this.#shards = shards;
    this.#now = now;
    this.#atLeast = cluster.lacksChanges(now) ? '≥ ' : '';
    const past = cluster.past(now);
    const groups = [...cluster.groups.values()].map((group) => ({
      ...group,
      past: /** @type {import('./cluster.js').Past} */ (past.get(group.key)),
      silent: silent.get(group.key) ?? 0,
    }));
    if (groups.length !== this.#places.size || groups.some((group) => !this.#places.has(group.key))) {
      const keys = groups.map((group) => group.key).sort(NAMES.compare);
      this.#places = new Map(keys.map((key, place) => [key, place]));
    }
    const place = (/** @type {ShownGroup} */ group) => this.#places.get(group.key) ?? 0;
    const waits = (/** @type {ShownGroup} */ group) => shards.get(group.key)?.problem !== undefined;
    groups.sort((a, b) => hurt(b) - hurt(a) || Number(waits(b)) - Number(waits(a)) || place(a) - place(b));
    this.list.show(groups);
    const alarm = (/** @type {ShownGroup[]} */ some, /** @type {string} */ what) =>
      some.length > 0 ? [`${number(some.length)} of ${number(groups.length)} ${what}`] : [];
    const alarms = [
      ...alarm(groups.filter((group) => hurt(group) > 0), 'losing members'),
      ...alarm(groups.filter(waits), 'with waiting shards'),
    ];
    render(
      chosen !== null
        ? html`<button type="button" class="newer" @click=${() => this.choose(null)}>Show all groups</button>`
        : alarms.length > 0
          ? html`<span data-alarming="true">${alarms.join(', ')}</span>`
          : html`${groups.length > 0 ? number(groups.length) : ''}`,
      this.note,
    );
  }

  /** @param {ShownGroup} group */
  #label(group) {
    const { hourAgo, crashed } = group.past;
    const before = hourAgo === null ? '' : `, ${number(hourAgo)} an hour ago`;
    const shards = this.#shards.get(group.key);
    const owned = shards ? `, ${number(shards.owned)} of ${count(shards.count, 'shard')} owned` : '';
    return `${group.key}: ${count(group.size, 'member')}${before}, ${this.#atLeast}${number(crashed)} crashed, led by ${group.leader ?? 'nobody'}${owned}`;
  }

  /** @param {ShownGroup} group */
  #shardsText(group) {
    const shards = this.#shards.get(group.key);
    return shards
      ? html` <span class="shards" data-alarming=${shards.problem !== undefined} title=${shards.problem?.detail ?? 'every shard has an owner'}
          >${number(shards.owned)}/${number(shards.count)} shards</span>`
      : '';
  }

  /** @param {ShownGroup} group */
  #row(group) {
    const { hourAgo, crashed, leaderSince, leaderBefore } = group.past;
    const leads = leaderSince !== null ? duration(this.#now - leaderSince) : `> ${duration(this.#now - (leaderBefore ?? this.#now))}`;
    return html`<span class="name">${name(group.key)}${this.#shardsText(group)}</span
      ><span class="number strong">${number(group.size)}</span
      ><span class="number">${hourAgo === null ? '–' : number(hourAgo)}</span
      ><span class="number" data-alarming=${group.past.crashedLately > 0}>${this.#atLeast}${number(crashed)}</span
      ><span class="leader">${name(group.leader ?? 'nobody')}</span
      ><span class="number">${group.leader === null ? '' : leads}</span>`;
  }
}
