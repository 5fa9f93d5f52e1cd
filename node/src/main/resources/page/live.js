/** Keeps the page's data up to date: a stream for the groups, and polls every two seconds for the rest. */

import { get, Refused } from './api.js';
import { groupKey } from './cluster.js';
import { events } from './events.js';

const POLL_MILLIS = 2000;
const SHARDS_MILLIS = 2000;
const NO_SHARDS_MILLIS = 15_000;
const HIDDEN_POLL_MILLIS = 15_000;
const FIRST_PAUSE_MILLIS = 500;
const LONGEST_PAUSE_MILLIS = 8000;

/**
 * The latest answer to a poll.
 * @template T
 * @typedef {{ value: T | null, problem: Error | null }} Answer
 */

/**
 * @typedef {{ count: number, owned: number, problem?: { detail: string } }} Shards
 * @typedef {{ nodeId: string, role: string, term: number, leader: string | null, commitIndex: number,
 *   peers: { peerId: string }[], silentPeers: string[], clusterName?: string,
 *   contents?: { groups: number } }} Raft
 * @typedef {{ nodeId: string, address: string, role: string, live: boolean, members: number }} Node
 * @typedef {{ namespace: string, group: string, memberId: string, incarnation: number, monitor: string, missed: number,
 *   misses: number }} Silent
 */

/** @param {number} millis */
const pause = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

/** Ends at once when the user returns to the page. */
const untilNextPoll = () =>
  Promise.race([
    pause(document.hidden ? HIDDEN_POLL_MILLIS : POLL_MILLIS),
    new Promise((resolve) => document.addEventListener('visibilitychange', resolve, { once: true })),
  ]);

export class Live {
  /** @type {Answer<Raft>} */
  raft = { value: null, problem: null };
  /** @type {Answer<{ nodes: Node[] }>} */
  nodes = { value: null, problem: null };
  /** @type {Answer<{ total: number, members: Silent[] }>} */
  silent = { value: null, problem: null };
  /** @type {Answer<{ problems: import('./problems.js').Problem[] }>} */
  problems = { value: null, problem: null };
  /** @type {Error | null} why there is no stream */
  streamProblem = null;
  isStreaming = false;
  /** @type {Map<string, Shards>} by the key of the group */
  shards = new Map();
  #shardsAt = 0;
  /** @type {string | null} the position in the log that the stream has reached */
  position = null;
  /** @type {string | null} the cluster that the position belongs to */
  #clusterId = null;
  /** When the node last sent anything, by this machine's clock. */
  heardAt = 0;
  /** How long nothing had been committed at the last poll. */
  stalledMillis = 0;
  #agreedAt = 0;
  /** How far the node's clock is ahead of this machine's. */
  #aheadMillis = 0;
  /** How many of the node's groups the stream does not show, because they have only a policy. */
  #unseenGroups = 0;

  /**
   * @param {import('./cluster.js').Cluster} cluster is kept up to date
   * @param {() => void} changed is called after each change
   */
  constructor(cluster, changed) {
    this.cluster = cluster;
    this.changed = changed;
  }

  start() {
    void this.#follow();
    void this.#poll();
  }

  /** Milliseconds since 1970, by the clock of the node. */
  now() {
    return Date.now() + this.#aheadMillis;
  }

  /** The members that miss heartbeats, without those that were removed since the last poll. */
  silentNow() {
    const { total, members } = this.silent.value ?? { total: 0, members: [] };
    const living = members.filter((member) => this.cluster.mayHave(member));
    return { total: total - members.length + living.length, members: living };
  }

  /** The node's answer if it requires authentication. Then the page stops polling, until it is reloaded with a token. */
  get unauthenticated() {
    return [this.raft.problem, this.streamProblem].find((problem) => problem instanceof Refused && problem.status === 401);
  }

  async #follow() {
    let wait = FIRST_PAUSE_MILLIS;
    for (;;) {
      try {
        this.cluster.streamBegins();
        let isFresh = true;
        const heard = () => {
          this.heardAt = Date.now();
        };
        const opened = (/** @type {string | null} */ id) => this.#servedBy(id ?? this.#clusterId);
        const options = { after: this.position, cluster: this.#clusterId, opened, heard };
        for await (const event of events('v1/watch?consistency=stale', options)) {
          this.cluster.take(event, this.now());
          this.position = event.id ?? this.position;
          if (isFresh && event.id !== null) {
            isFresh = false;
            wait = FIRST_PAUSE_MILLIS;
            this.isStreaming = true;
            this.streamProblem = null;
            await this.#remember();
          }
          this.changed();
        }
        this.streamProblem = new Error('the node ended the stream');
      } catch (problem) {
        this.streamProblem = /** @type {Error} */ (problem);
      }
      this.isStreaming = false;
      this.changed();
      if (this.unauthenticated) return;
      await pause(wait);
      wait = Math.min(wait * 2, LONGEST_PAUSE_MILLIS);
    }
  }

  /** @param {string | null} clusterId the numbers of views start over in another cluster */
  #servedBy(clusterId) {
    if (this.#clusterId !== null && clusterId !== this.#clusterId) {
      this.position = null;
      this.cluster.forgetChanges();
    }
    this.#clusterId = clusterId;
  }

  async #remember() {
    try {
      const { now, changes } = await get('v1/changes');
      this.#aheadMillis = Date.parse(now) - Date.now();
      this.cluster.remember(changes);
    } catch (problem) {
      // the stream's data is shown anyway
      console.warn('earlier changes are unknown:', problem);
    }
  }

  async #poll() {
    for (;;) {
      const commitIndex = this.raft.value?.commitIndex ?? -1;
      await Promise.all([
        this.#ask('v1/raft', this.raft),
        this.#ask('v1/nodes?consistency=stale', this.nodes),
        this.#ask('v1/silent', this.silent),
        this.#ask('v1/problems', this.problems),
      ]);
      if (this.raft.value && this.raft.value.commitIndex !== commitIndex) this.#agreedAt = Date.now();
      this.stalledMillis = Date.now() - this.#agreedAt;
      await this.#dropDeletedGroups();
      await this.#readShards();
      this.changed();
      if (this.unauthenticated) return;
      await untilNextPoll();
    }
  }

  /** The stream has no events for shards. The list of groups can be long, so it is read rarely unless some have shards. */
  async #readShards() {
    if (!this.isStreaming || Date.now() - this.#shardsAt < (this.shards.size > 0 ? SHARDS_MILLIS : NO_SHARDS_MILLIS)) return;
    this.#shardsAt = Date.now();
    try {
      /** @type {{ groups: { namespace: string, group: string, shards?: Shards }[] }} */
      const { groups } = await get('v1/groups?consistency=stale');
      this.shards = new Map(groups.flatMap((group) => (group.shards ? [[groupKey(group), group.shards]] : [])));
    } catch (problem) {
      this.shards = new Map();
      console.warn('shards are unknown:', problem);
    }
  }

  /** The stream has no event for a deletion. The list of groups can be long, so it is read only if their count falls short. */
  async #dropDeletedGroups() {
    const count = this.raft.value?.contents?.groups;
    if (count === undefined || !this.isStreaming || this.raft.problem) return;
    const unseen = count - this.cluster.groups.size;
    if (unseen >= this.#unseenGroups) {
      this.#unseenGroups = unseen;
      return;
    }
    const empty = this.cluster.emptyGroups();
    if (empty.size === 0) return;
    try {
      const { groups } = await get('v1/groups?consistency=stale');
      const existing = new Set(groups.map(groupKey));
      this.cluster.dropDeleted(empty, existing);
      this.#unseenGroups = [...existing].filter((key) => !this.cluster.groups.has(key)).length;
    } catch (problem) {
      console.warn('deleted groups are unknown:', problem);
    }
  }

  /**
   * @param {string} path
   * @param {Answer<any>} answer
   */
  async #ask(path, answer) {
    try {
      answer.value = await get(path);
      answer.problem = null;
      this.heardAt = Date.now();
    } catch (problem) {
      answer.problem = /** @type {Error} */ (problem);
      if (problem instanceof Refused) this.heardAt = Date.now();
    }
  }
}
