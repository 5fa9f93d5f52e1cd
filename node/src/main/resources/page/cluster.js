/** The state from the stream of all groups: every group with its members, and the latest changes. */

/** Further members are counted but not kept. */
const MOST_MEMBERS = 200_000;
/** As many as a node remembers. */
const MOST_CHANGES = 4096;
const HOUR_MILLIS = 3600 * 1000;
/** A group counts as losing members for this long after a crash. */
const LATELY_MILLIS = 120_000;

/**
 * @typedef {{ memberId: string, address: string, incarnation: number, monitor: string, hasAgent: boolean,
 *   drained?: boolean, ready?: boolean, leadOrder?: number, standby?: boolean, fit?: boolean,
 *   metadata: Record<string, string> }} Member
 *
 * @typedef {{ key: string, namespace: string, group: string, view: number, leader: string | null, size: number,
 *   members: Map<number, Member>, leadView: number }} Group members by incarnation, in join order; the lead has not
 *   changed since leadView
 *
 * @typedef {{ key: string, groupKey: string, namespace: string, group: string, view: number, at: number | null,
 *   leader: string | null, joined: number, left: Record<string, number>, summary: string }} Change at is in
 *   milliseconds since 1970
 *
 * @typedef {{ hourAgo: number | null, crashed: number, crashedLately: number, leaderSince: number | null, leaderBefore: number | null }} Past
 *   hourAgo is null if it is unknown; the leader has led since leaderSince, or since some time before leaderBefore
 */

/** @param {{ namespace: string, group: string }} of */
export function groupKey(of) {
  return of.namespace === 'default' ? of.group : `${of.namespace}/${of.group}`;
}

/**
 * The reverse of groupKey.
 * @param {string} key
 */
export function groupOf(key) {
  const slash = key.indexOf('/');
  return { namespace: slash < 0 ? 'default' : key.slice(0, slash), group: key.slice(slash + 1) };
}

export class Cluster {
  /** @type {Map<string, Group>} */
  groups = new Map();
  /** @type {Change[]} oldest first */
  changes = [];
  /** @type {number | null} changes before this time are missing */
  forgottenBefore = null;
  /** The number of members; in large clusters not all of them are kept. */
  size = 0;
  /** Grows with each change of the members; 0 until the first views have come. */
  version = 0;
  /** @type {Map<string, number>} the newest view of each group in the changes */
  #newestViews = new Map();
  /** @type {Map<string, Group> | null} whole views received so far, until the last one arrives */
  #replacement = null;
  #kept = 0;

  /** Drops the whole views of an interrupted stream. */
  streamBegins() {
    this.#replacement = null;
  }

  /**
   * Takes an event of the stream.
   * @param {import('./events.js').ServerEvent} event
   * @param {number} now by the clock of the cluster
   */
  take(event, now) {
    const data = event.data === null ? null : JSON.parse(event.data);
    if (event.event === 'view') {
      this.#change(data, now);
      return;
    }
    // a whole view of each group; the last one has the id
    this.#replacement ??= this.#begin();
    if (data !== null) this.#add(this.#replacement, data);
    if (event.id !== null) {
      this.groups = this.#replacement;
      this.#replacement = null;
      this.size = [...this.groups.values()].reduce((sum, group) => sum + group.size, 0);
      this.version++;
    }
  }

  /**
   * Whether this may still be a member. Also true if that is unknown, because the group is too large to keep.
   * @param {{ namespace: string, group: string, incarnation: number }} member
   */
  mayHave(member) {
    const group = this.groups.get(groupKey(member));
    return group === undefined || group.members.size < group.size || group.members.has(member.incarnation);
  }

  /**
   * @param {number[]} incarnations
   * @returns {Map<string, number>} how many of them each group has, by its key
   */
  countByGroup(incarnations) {
    const wanted = new Set(incarnations);
    /** @type {Map<string, number>} */
    const counts = new Map();
    for (const group of wanted.size === 0 ? [] : this.groups.values()) {
      for (const incarnation of group.members.keys()) {
        if (wanted.has(incarnation)) counts.set(group.key, (counts.get(group.key) ?? 0) + 1);
      }
    }
    return counts;
  }

  /** @returns {Map<string, number>} the view of each group without members, by its key */
  emptyGroups() {
    return new Map([...this.groups.values()].filter((group) => group.size === 0).map((group) => [group.key, group.view]));
  }

  /**
   * Drops the empty groups that no longer exist, unless they have changed since.
   * @param {Map<string, number>} empty the result of emptyGroups, from before the node was asked
   * @param {Set<string>} existing the keys of the node's groups
   */
  dropDeleted(empty, existing) {
    for (const [key, view] of empty) {
      if (!existing.has(key) && this.groups.get(key)?.view === view) {
        this.groups.delete(key);
        this.version++;
      }
    }
  }

  /** @returns {Map<string, Group>} */
  #begin() {
    this.#kept = 0;
    return new Map();
  }

  /**
   * @param {Map<string, Group>} groups
   * @param {any} view
   */
  #add(groups, view) {
    /** @type {Group} */
    const group = {
      key: groupKey(view),
      namespace: view.namespace,
      group: view.group,
      view: view.view,
      leader: view.leader ?? null,
      size: view.members.length,
      members: new Map(),
      leadView: view.view,
    };
    this.#keep(group, view.members);
    groups.set(group.key, group);
  }

  /**
   * @param {Group} group
   * @param {Member[]} members
   */
  #keep(group, members) {
    for (const member of members) {
      if (this.#kept >= MOST_MEMBERS) return;
      group.members.set(member.incarnation, member);
      this.#kept++;
    }
  }

  /**
   * @param {any} change
   * @param {number} now
   */
  #change(change, now) {
    const key = groupKey(change);
    let group = this.groups.get(key);
    if (!group) {
      group = { key, namespace: change.namespace, group: change.group, view: 0, leader: null, size: 0, members: new Map(), leadView: 0 };
      this.groups.set(key, group);
    }
    for (const gone of change.left) {
      if (group.members.delete(gone.incarnation)) this.#kept--;
    }
    this.#keep(group, change.joined);
    const amended = change.amended ?? [];
    for (const member of amended) {
      if (group.members.has(member.incarnation)) group.members.set(member.incarnation, member);
    }
    const difference = change.joined.length - change.left.length;
    group.size += difference;
    group.view = change.view;
    const touchesLeader = [...change.left, ...amended].some((member) => member.memberId === group.leader);
    if (touchesLeader || group.leader !== (change.leader ?? null)) group.leadView = change.view;
    group.leader = change.leader ?? null;
    this.size += difference;
    this.version++;
    /** @type {Record<string, number>} */
    const left = {};
    for (const gone of change.left) left[gone.reason] = (left[gone.reason] ?? 0) + 1;
    this.#remember([
      {
        key: `${key} ${change.view}`,
        groupKey: key,
        namespace: change.namespace,
        group: change.group,
        view: change.view,
        at: now,
        leader: group.leader,
        joined: change.joined.length,
        left,
        summary: change.summary,
      },
    ]);
  }

  /**
   * Takes what the node remembers from before this page was opened.
   * @param {any[]} newestFirst
   */
  remember(newestFirst) {
    const known = newestFirst
      .map((change) => ({
        ...change,
        key: `${groupKey(change)} ${change.view}`,
        groupKey: groupKey(change),
        at: change.at ? Date.parse(change.at) : null,
        leader: change.leader ?? null,
      }))
      .reverse();
    const keys = new Set(known.map((change) => change.key));
    const newer = this.changes.filter((change) => !keys.has(change.key) && (change.at ?? 0) > (known.at(-1)?.at ?? 0));
    this.forgetChanges();
    this.#remember(known);
    this.#remember(newer);
  }

  forgetChanges() {
    this.changes = [];
    this.#newestViews.clear();
  }

  /** @param {Change[]} changes in order; known ones are skipped, because some arrive both ways */
  #remember(changes) {
    for (const change of changes) {
      if (change.view > (this.#newestViews.get(change.groupKey) ?? 0)) {
        this.#newestViews.set(change.groupKey, change.view);
        this.changes.push(change);
      }
    }
    if (this.changes.length > MOST_CHANGES * 1.25) {
      this.changes = this.changes.slice(-MOST_CHANGES);
      this.forgottenBefore = this.changes.find((change) => change.at !== null)?.at ?? null;
    }
  }

  /**
   * Whether changes of the last hour are missing.
   * @param {number} now
   */
  lacksChanges(now) {
    return this.forgottenBefore !== null && this.forgottenBefore > now - HOUR_MILLIS;
  }

  /**
   * Each group's last hour, according to the changes.
   * @param {number} now
   * @returns {Map<string, Past>} by the key of the group
   */
  past(now) {
    const from = now - HOUR_MILLIS;
    const oldest = this.forgottenBefore ?? this.changes.find((change) => change.at !== null)?.at ?? now;
    /** @type {Map<string, Past & { grown: number, begun: boolean, settled: boolean }>} */
    const past = new Map();
    for (const group of this.groups.values()) {
      past.set(group.key, {
        hourAgo: null, crashed: 0, crashedLately: 0, leaderSince: null, leaderBefore: oldest, grown: 0, begun: false, settled: false,
      });
    }
    // a change without a time gets that of the next one: it is no later
    let at = now;
    for (let i = this.changes.length - 1; i >= 0; i--) {
      const change = this.changes[i];
      at = change.at ?? at;
      const of = past.get(change.groupKey);
      const group = this.groups.get(change.groupKey);
      if (!of || !group) continue;
      if (at > from) {
        const gone = Object.values(change.left).reduce((sum, each) => sum + each, 0);
        of.grown += change.joined - gone;
        of.crashed += change.left.crashed ?? 0;
        if (at > now - LATELY_MILLIS) of.crashedLately += change.left.crashed ?? 0;
        of.begun ||= change.view === 1;
      }
      if (!of.settled && change.leader === group.leader) {
        of.leaderSince = at;
        of.settled = change.view === 1;
      } else of.settled = true;
    }
    for (const [key, of] of past) {
      const size = this.groups.get(key)?.size ?? 0;
      if (of.begun || oldest <= from) of.hourAgo = size - of.grown;
      if (of.settled) of.leaderBefore = null;
      else of.leaderSince = null;
    }
    return past;
  }
}
