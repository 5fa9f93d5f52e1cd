/** Assembles the page: changes are drawn once per frame, and ages once a second. */

import { AccessDialog } from './access-dialog.js';
import { ChangesPanel } from './changes-panel.js';
import { Cluster, groupKey } from './cluster.js';
import { EvidenceDialog } from './evidence-dialog.js';
import { GroupsPanel } from './groups-panel.js';
import { showFreshness, showVerdict } from './header.js';
import { LeadersPanel } from './leaders-panel.js';
import { Live } from './live.js';
import { MembersPanel } from './members-panel.js';
import { showProblems } from './problems.js';
import { SilentPanel } from './silent-panel.js';
import { takeTokenFromUrl } from './token.js';
import { verdict } from './verdict.js';

/** The shortest time between frames: nobody can read more than ten a second. */
const FRAME_MILLIS = 100;
/** After a slow frame the page pauses for this multiple of its time, to stay responsive. */
const PAUSES = 5;

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

takeTokenFromUrl();

const cluster = new Cluster();
const live = new Live(cluster, draw);
const evidence = new EvidenceDialog(/** @type {HTMLDialogElement} */ (part('evidence')));
const access = new AccessDialog(/** @type {HTMLDialogElement} */ (part('access')));
const changes = new ChangesPanel(part('changes'), (change) => void evidence.open(change, live.now()));
const groups = new GroupsPanel(part('groups'), (group) => {
  chosen = group;
  draw();
});
const silent = new SilentPanel(part('silent'));
const leaders = new LeadersPanel(part('leaders'), /** @type {HTMLDialogElement} */ (part('terms')), draw);
const members = new MembersPanel(part('members'), draw);

/** @type {string | null} the selected group; null for all */
let chosen = null;
let isScheduled = false;
let frameMillis = 0;

function draw() {
  if (isScheduled) return;
  isScheduled = true;
  setTimeout(() => requestAnimationFrame(drawNow), Math.max(FRAME_MILLIS, PAUSES * frameMillis));
}

function drawNow() {
  isScheduled = false;
  const begun = performance.now();
  const now = Date.now();
  const clusterNow = live.now();
  if (chosen !== null && !cluster.groups.has(chosen)) chosen = null;
  const answer = verdict(live, now);
  const decides = answer.state === 'good' || answer.state === 'weak';
  const { total: missingTotal, members: missing } = live.silentNow();
  /** @type {Map<string, number>} */
  const missingByGroup = new Map();
  for (const member of missing) {
    const key = groupKey(member);
    missingByGroup.set(key, (missingByGroup.get(key) ?? 0) + 1);
  }
  const problems = live.problems.problem ? [] : (live.problems.value?.problems ?? []);
  const unavailable = problems.filter((one) => one.work === 'lead' && one.severity === 'critical').map((one) => one.incarnation);
  const problem = live.streamProblem;
  const unknown = cluster.version > 0 ? null : problem && !live.unauthenticated ? `Unknown: ${problem.message}.` : '';
  showVerdict(answer, live.raft.value?.clusterName ?? '');
  showProblems(part('problems'), problems.filter((one) => chosen === null || groupKey(one) === chosen), clusterNow);
  showFreshness(live, chosen === null ? undefined : cluster.groups.get(chosen), now);
  changes.show(cluster.changes, chosen, clusterNow, unknown);
  groups.show(cluster, missingByGroup, live.shards, chosen, clusterNow, unknown);
  leaders.show(groups.list.items.filter((group) => chosen === null || group.key === chosen), clusterNow, unknown);
  silent.show(missing, missingTotal, live.silent.problem, chosen, decides);
  members.offerNodes(answer.nodes.map((node) => node.nodeId));
  members.show(cluster, new Set(missing.map((member) => member.incarnation)), new Set(unavailable), chosen, unknown);
  if (live.unauthenticated) access.open(live.unauthenticated.message);
  frameMillis = performance.now() - begun;
}

live.start();
setInterval(draw, 1000);
