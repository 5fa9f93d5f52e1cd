/** Keeps the page's data up to date: a stream for the groups, and polls every two seconds for the rest. */

import { get, hasStatus, namespacePath, Refused } from './api.js';
import { groupKey } from './cluster.js';
import { events } from './events.js';

const POLL_MILLIS = 2000;
const SLOW_GROUPS_MILLIS = 15_000;
/** Rights rarely change, and the node logs each refusal. */
const FORBIDDEN_MILLIS = 60_000;
/** All views are read again at most this often for each member, if monitors keep changing. */
const REREAD_MILLIS_PER_MEMBER = 0.2;
const HIDDEN_POLL_MILLIS = 15_000;
const FIRST_PAUSE_MILLIS = 500;
const LONGEST_PAUSE_MILLIS = 8000;

/**
 * The latest answer to a poll.
 * @template T
 * @typedef {{ value: T | null, problem: Error | null, notBefore?: number }} Answer
 */

/**
 * @typedef {{ count: number, owned: number, problem?: { detail: string } }} Shards
 * @typedef {{ nodeId: string, role: string, term: number, leader: string | null, commitIndex: number,
 *   peers: { peerId: string }[], silentPeers: string[], clusterName?: string,
 *   stall?: { part: string, millis: number, reason: string } }} Raft
 * @typedef {{ nodeId: string, address: string, role: string, live: boolean, members: number,
 *   knownFormatLevel?: number }} Node the level is absent unless the node has just answered the page's node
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
  /** @type {Answer<{ total: number, members: Silent[], otherIncarnations: number[], monitorGeneration: number,
   *   hasLeader: boolean }>} */
  silent = { value: null, problem: null };
  /** @type {Answer<{ total: number, problems: import('./problems.js').Problem[] }>} */
  problems = { value: null, problem: null };
  /** @type {Error | null} why there is no stream */
  streamProblem = null;
  isStreaming = false;
  /** @type {Map<string, Shards>} by the key of the group */
  shards = new Map();
  /** @type {Answer<{ groups: { namespace: string, group: string, shards?: Shards }[] }>} */
  #groups = { value: null, problem: null };
  #groupsAt = 0;
  /** @type {Map<string, number>} for each node, the polls in a row in which it has not answered the page's node */
  unanswered = new Map();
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
  /** @type {{ generation: number | undefined, at: number }} the monitors in the views are no older than this generation */
  #monitors = { generation: undefined, at: 0 };
  #stream = new AbortController();

  /**
   * @param {import('./cluster.js').Cluster} cluster is kept up to date
   * @param {string} namespace the only one to read; empty for all
   * @param {() => void} changed is called after each change
   */
  constructor(cluster, namespace, changed) {
    this.cluster = cluster;
    this.path = namespacePath(namespace);
    this.changed = changed;
  }

  async start() {
    await this.#ask(`${this.path}/silent`, this.silent);
    void this.#follow();
    void this.#poll();
  }

  /** Milliseconds since 1970, by the clock of the node. */
  now() {
    return Date.now() + this.#aheadMillis;
  }

  /** The members that miss heartbeats, without those that were removed since the last poll. */
  silentNow() {
    const { members, otherIncarnations } = (this.silent.problem ? null : this.silent.value) ?? { members: [], otherIncarnations: [] };
    const living = members.filter((member) => this.cluster.mayHave(member));
    const byGroup = this.cluster.countByGroup(otherIncarnations);
    for (const member of living) byGroup.set(groupKey(member), (byGroup.get(groupKey(member)) ?? 0) + 1);
    return { members: living, byGroup, incarnations: new Set([...living.map((member) => member.incarnation), ...otherIncarnations]) };
  }

  /** Whether members have got other monitors since their views were read. The stream has no event for that. */
  get hasOldMonitors() {
    return this.silent.value !== null && this.silent.value.monitorGeneration !== this.#monitors.generation;
  }

  /** The node's answer if the viewer may see no groups here. Then the page stops asking, until it is reloaded. */
  get refusal() {
    const problem = this.streamProblem;
    if (problem instanceof Refused && [400, 401, 403].includes(problem.status)) return problem;
    return hasStatus(this.silent.problem, 401) ? this.silent.problem : null;
  }

  async #follow() {
    let wait = FIRST_PAUSE_MILLIS;
    while (this.refusal === null) {
      const stream = (this.#stream = new AbortController());
      try {
        await this.#readStream(stream);
        this.streamProblem = new Refused(503, 'the node ended the stream');
      } catch (problem) {
        if (stream !== this.#stream) {
          this.position = null;
          continue;
        }
        this.streamProblem = /** @type {Error} */ (problem);
      }
      wait = this.isStreaming ? FIRST_PAUSE_MILLIS : Math.min(wait * 2, LONGEST_PAUSE_MILLIS);
      this.isStreaming = false;
      this.changed();
      await pause(wait);
    }
  }

  /** @param {AbortController} ending */
  async #readStream(ending) {
    this.cluster.streamBegins();
    const generation = this.silent.value?.monitorGeneration;
    let hasBegun = false;
    const begin = () => {
      if (hasBegun) return;
      hasBegun = true;
      this.isStreaming = true;
      this.streamProblem = null;
      void this.#remember();
    };
    const heard = () => {
      this.heardAt = Date.now();
    };
    const opened = (/** @type {string | null} */ id) => {
      this.#servedBy(id ?? this.#clusterId);
      // a stream that resumes has no event until something changes
      if (this.position !== null) begin();
    };
    const options = { after: this.position, cluster: this.#clusterId, opened, heard, ending };
    for await (const event of events(`${this.path}/watch?consistency=stale`, options)) {
      this.cluster.take(event, this.now());
      if (event.id !== null) {
        if (this.position === null) this.#monitors = { generation, at: Date.now() };
        this.position = event.id;
        begin();
      }
      this.changed();
    }
  }

  #rereadOldMonitors() {
    const isDue = Date.now() - this.#monitors.at > REREAD_MILLIS_PER_MEMBER * this.cluster.size;
    if (this.hasOldMonitors && this.isStreaming && this.position !== null && isDue) {
      const running = this.#stream;
      this.#stream = new AbortController();
      running.abort();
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
      const { now, changes, forgottenBefore } = await get(`${this.path}/changes`);
      this.#aheadMillis = Date.parse(now) - Date.now();
      this.cluster.remember(changes);
      this.cluster.forgottenBefore = forgottenBefore ? Date.parse(forgottenBefore) : null;
    } catch (problem) {
      // the stream's data is shown anyway
      console.warn('earlier changes are unknown:', problem);
    }
    this.changed();
  }

  async #poll() {
    while (this.refusal === null) {
      const commitIndex = this.raft.value?.commitIndex ?? -1;
      await Promise.all([
        this.#ask('v1/raft', this.raft),
        this.#ask('v1/nodes?consistency=stale', this.nodes),
        this.#ask(`${this.path}/silent`, this.silent),
        this.#ask(`${this.path}/problems`, this.problems),
      ]);
      if (this.raft.value && this.raft.value.commitIndex !== commitIndex) this.#agreedAt = Date.now();
      this.stalledMillis = Date.now() - this.#agreedAt;
      const nodes = (this.nodes.problem ? null : this.nodes.value?.nodes) ?? [];
      const polls = (/** @type {Node} */ node) => (node.knownFormatLevel ? 0 : (this.unanswered.get(node.nodeId) ?? 0) + 1);
      this.unanswered = new Map(nodes.map((node) => [node.nodeId, polls(node)]));
      this.#rereadOldMonitors();
      this.changed();
      await this.#readGroups();
      await untilNextPoll();
    }
    this.changed();
  }

  /** The stream has no events for shards and deletions. The list of groups can be long, so it is read only as often as needed. */
  async #readGroups() {
    const empty = this.cluster.emptyGroups();
    const isUrgent = this.shards.size > 0 || (empty.size > 0 && this.cluster.groups.size <= 1000);
    if (!this.isStreaming || (!isUrgent && Date.now() - this.#groupsAt < SLOW_GROUPS_MILLIS)) return;
    this.#groupsAt = Date.now();
    await this.#ask(`${this.path}/groups?consistency=stale`, this.#groups);
    const groups = this.#groups.problem ? null : this.#groups.value?.groups;
    this.shards = new Map(groups?.flatMap((group) => (group.shards ? [[groupKey(group), group.shards]] : [])));
    if (groups) this.cluster.dropDeleted(empty, new Set(groups.map(groupKey)));
    this.changed();
  }

  /**
   * @param {string} path
   * @param {Answer<any>} answer
   */
  async #ask(path, answer) {
    if (Date.now() < (answer.notBefore ?? 0)) return;
    try {
      answer.value = await get(path);
      answer.problem = null;
      this.heardAt = Date.now();
    } catch (problem) {
      answer.problem = /** @type {Error} */ (problem);
      // a proxy answers 502 or 504 in place of the node
      if (problem instanceof Refused && ![502, 504].includes(problem.status)) this.heardAt = Date.now();
      if (hasStatus(problem, 403)) Object.assign(answer, { value: null, notBefore: Date.now() + FORBIDDEN_MILLIS });
    }
  }
}
