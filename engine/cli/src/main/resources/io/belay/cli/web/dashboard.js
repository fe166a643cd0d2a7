
'use strict';

// User-defined names are inserted only as text nodes. This script never parses markup.

const POINTS_MAX = 600;
const ROWS_MAX = 100;
const SVG = 'http://www.w3.org/2000/svg';

const history = []; // One element per sample: its time, and the rate and p99 latency of each market.
let shown = null;

// Explanations of the status words and JSON values that the server sends.
const HEALTH_MEANINGS = { 'well': 'healthy', 'at-risk': 'degraded', 'down': 'unavailable' };
const COORDINATOR_ROLES = { LEADS: 'leader', THERE: 'follower', BEHIND: 'not following', AWAY: 'unreachable' };
const DOWNLOAD_STATES = { 'no puller runs': 'puller not running', 'all here': 'all downloaded', 'cannot be seen': 'unknown' };

const $ = (selector) => document.querySelector(selector);

function element(tag, className, ...children) {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children);
  return made;
}

function scaled(value, step, units) {
  if (!Number.isFinite(value)) {
    return '-';
  }
  let unit = 0;
  for (; value >= step && unit < units.length - 1; unit++) {
    value /= step;
  }
  return (unit > 0 && value < 100 ? value.toFixed(1) : Math.round(value)) + units[unit];
}

const count = (value) => scaled(value, 1000, ['', ' k', ' M', ' G']);
const bytes = (value) => scaled(value, 1024, [' B', ' KiB', ' MiB', ' GiB', ' TiB']);
const clock = (ms) => new Date(ms).toISOString().slice(0, 19).replace('T', ' ');

function time(ns) {
  const [size, unit] = [[86400e9, 'd'], [3600e9, 'h'], [60e9, 'min'], [1e9, 's'], [1e6, 'ms']].find(([least]) => ns >= least) ??
    [1e3, '\u00b5s'];
  return ns > 0 ? (ns / size).toFixed(ns / size < 10 ? 1 : 0) + ' ' + unit : '-';
}

const BACKUP_STATES = ['OK', 'FAILING', 'OLD', 'UNKNOWN', 'BROKEN', 'CONFLICT']; // From best to worst.
const backupRank = (backup) => BACKUP_STATES.indexOf(backup.state);
const isUnrestorable = (backup) => ['BROKEN', 'CONFLICT'].includes(backup.state);

// Combines the reports of a market's nodes as 'belay cluster status' does.
function combinedBackup(statuses, name) {
  const all = statuses.flatMap((node) => node.markets.find((market) => market.market === name)?.backup ?? [])
    .sort((one, other) => backupRank(one) - backupRank(other));
  return all.some(isUnrestorable) ? all.at(-1) : all[0];
}

// Converts the output of 'belay status' to the structure of 'belay cluster status'.
function clusterOf(statuses) {
  const nodes = statuses.map((node) => ({
    ...node,
    state: !node.alive ? 'DEAD' : node.stalled ? 'STALLED' : node.starting ? 'STARTING' :
      node.journal?.waitsForDisk ? 'DISK FULL' : 'UP',
    owns: node.markets.filter((market) => market.role === 'owner').length,
    forceP99Ns: node.journal?.forceP99Ns,
  }));
  const markets = new Map();
  for (const node of statuses) {
    for (const market of node.markets.filter((each) => each.role === 'owner' || !markets.has(each.market))) {
      const isHealthy = ['LIVE', 'FOLLOWING', 'PASSING'].includes(market.state) || market.role === '-';
      markets.set(market.market, {
        ...market,
        state: market.conflicting ? 'CONFLICT' : market.closed && isHealthy ? 'CLOSED' : market.state,
        backup: combinedBackup(statuses, market.market),
        owner: market.role === 'owner' ? node.node : null,
        standby: market.role === 'standby' ? node.node : null,
        // A follower's own problem does not show that the market is down.
        verdict: !node.alive || (!isHealthy && market.role !== 'follower') ? 'down' : market.conflicting ? 'at-risk' :
          (market.role === 'owner' && market.w === 1) || market.followers?.some((each) => each.problem) ? 'at-risk' : 'well',
      });
    }
  }
  const verdicts = [...nodes.map((node) => node.state === 'UP' ? 'well' : 'down'), ...[...markets.values()].map((m) => m.verdict)];
  const badBackups = [...markets.values()].filter((market) => market.backup && market.backup.state !== 'OK').length;
  const blockedTasks = nodes.flatMap((node) => (node.tasks ?? []).filter((task) => task.state === 'BLOCKED')
    .map((task) => `node ${node.node}: task ${task.task} BLOCKED: ${task.reason}`));
  if (badBackups || blockedTasks.length) {
    verdicts.push('at-risk');
  }
  return {
    verdict: ['down', 'at-risk', 'well'].find((verdict) => verdicts.includes(verdict)) ?? 'down',
    reasons: [nodes.length ? 'Based only on the status of ' + nodes.map((node) => node.node).join(' and ') + '.' : 'No node was found.',
      ...badBackups ? [`Markets whose backup is not OK: ${badBackups}.`] : [], ...blockedTasks],
    nodes, coordinators: [], markets: [...markets.values()],
  };
}

// Adds a sample: a response from the server, or the saved output of 'belay cluster status' or 'belay status'.
function addSample(sample) {
  const last = history.at(-1);
  const statuses = sample.statuses ?? (sample.node ? [sample] : []);
  const cluster = sample.cluster ?? (sample.verdict ? sample : clusterOf(statuses));
  const dated = sample.timeMs ?? Date.parse(sample.time);
  const timeMs = dated || (last?.timeMs ?? 0) + 1000 * (sample.rates?.seconds ?? 1);
  if (last?.timeMs === timeMs) {
    return;
  }
  const markets = new Map(cluster.markets.map((market) => {
    const grown = market.committedTxid - last?.markets.get(market.market)?.txid;
    const rate = market.commitsPerSecond ?? (grown >= 0 ? 1000 * grown / (timeMs - last.timeMs) : NaN);
    return [market.market, { txid: market.committedTxid, rate, p99: market.ackP99Ns || NaN }];
  }));
  const known = (name) => [...markets.values()].map((market) => market[name]).filter(Number.isFinite);
  history.push({
    timeMs, markets,
    rate: known('rate').length ? known('rate').reduce((sum, each) => sum + each) : last ? 0 : NaN,
    p99: known('p99').length ? known('p99').reduce((one, other) => Math.max(one, other)) : NaN,
  });
  history.splice(0, history.length - POINTS_MAX);
  shown = { cluster, statuses, dated, stores: sample.stores, files: sample.files, events: sample.events };
}

// Draws a line chart that is scaled from 0 to the maximum value, with gaps where the value is unknown.
function curve(valueOf) {
  const values = history.map(valueOf);
  const top = Math.max(1, ...values.filter(Number.isFinite));
  const span = Math.max(1, history.at(-1).timeMs - history[0].timeMs);
  const svg = document.createElementNS(SVG, 'svg');
  svg.setAttribute('viewBox', '0 0 100 100');
  svg.setAttribute('preserveAspectRatio', 'none');
  svg.setAttribute('aria-hidden', 'true');
  const line = values.map((value, i) => !Number.isFinite(value) ? '' : (Number.isFinite(values[i - 1]) ? 'L' : 'M') +
    (100 * (history[i].timeMs - history[0].timeMs) / span).toFixed(2) + ' ' + (100 - 100 * value / top).toFixed(1) + 'h.1').join('');
  for (const [className, d] of [['axis', 'M0 100H100'], ['', line]]) {
    const path = svg.appendChild(document.createElementNS(SVG, 'path'));
    path.setAttribute('class', className);
    path.setAttribute('d', d);
  }
  return { svg, top, span };
}

function chart(selector, valueOf, format) {
  const { svg, top, span } = curve(valueOf);
  $(selector + ' > div').replaceChildren(
    element('div', 'now', format(valueOf(history.at(-1)))),
    element('div', 'scale', top > 1 ? 'max ' + format(top) : '\u00a0'), svg,
    element('div', 'scale', element('span', '', history.length > 1 ? time(span * 1e6) + ' earlier' : ''), element('span', '', 'latest')));
}

// Fills a section's table. Each column is an array: [heading, function that returns the cell's content, CSS class].
function table(section, rows, none, columns) {
  const cell = (row, [heading, valueOf, className]) => {
    const made = element('td', className ?? '', valueOf(row) ?? '-');
    made.dataset.label = heading;
    return made;
  };
  $(section + ' table').replaceChildren(...rows.length ? [
    element('thead', '', element('tr', '', ...columns.map(([heading, , className]) => element('th', className ?? '', heading)))),
    element('tbody', '', ...rows.slice(0, ROWS_MAX).map((row) => element('tr', '', ...columns.map((column) => cell(row, column))))),
  ] : []);
  $(section + ' > p').textContent = !rows.length ? none : rows.length > ROWS_MAX ? `And ${rows.length - ROWS_MAX} more.` : '';
}

function card(name, state, verdict, metrics) {
  return element('article', '', element('h3', '', element('span', '', name), element('span', verdict, state)),
    element('dl', '', ...metrics.filter(([, value]) => value !== undefined)
      .flatMap(([label, value]) => [element('dt', '', label), element('dd', '', value)])));
}

function drawNodes({ cluster, dated }) {
  const verdicts = { 'UP': 'well', 'OLD VERSION': 'at-risk' };
  const cards = cluster.nodes.map((node) => card(node.node, node.state, verdicts[node.state] ?? 'down', [
    ['endpoint', node.endpoint], ['site', node.site],
    ...node.owns === undefined ? [] : [
      ['uptime', dated && node.state === 'UP' ? time((dated - node.startMs) * 1e6) : undefined],
      ['markets owned', node.owns], ['clients', node.clients],
      ['ack p50, p99', time(node.ackP50Ns) + ', ' + time(node.ackP99Ns)], ['fsync p99', time(node.forceP99Ns)],
      ['errors', node.errorCount]],
  ]));
  if (cluster.coordinators.length) {
    const participating = cluster.coordinators.filter((each) => ['LEADS', 'THERE'].includes(each.state)).length;
    cards.push(card('Coordinators', `${participating} of ${cluster.coordinators.length}`,
      !cluster.coordinators.some((each) => each.state === 'LEADS') ? 'down' :
        participating < cluster.coordinators.length ? 'at-risk' : 'well',
      cluster.coordinators.map((each) => [each.coordinator, `${each.state} (${COORDINATOR_ROLES[each.state] ?? 'unknown'})`])));
  }
  $('#nodes .cards').replaceChildren(...cards);
}

function drawMarkets({ cluster }) {
  const wanted = $('#filter').value.toLowerCase();
  const rank = (market) => ['down', 'at-risk', 'well'].indexOf(market.verdict);
  const rateOf = (sample, market) => sample.markets.get(market.market)?.rate;
  table('#markets', cluster.markets.filter((market) => market.market.toLowerCase().includes(wanted))
    .sort((one, other) => rank(one) - rank(other)), 'None.', [
    ['market', (market) => market.market],
    ['state', (market) => element('span', market.verdict, market.state + (market.w ? ', W=' + market.w : '')), 'short'],
    ['owner', (market) => market.owner], ['standby', (market) => market.standby],
    ['one more loss', (market) => market.oneMoreLoss],
    ['lag', (market) => market.standbyLag, 'number'], ['ack p99', (market) => time(market.ackP99Ns), 'number'],
    ['txid', (market) => market.committedTxid, 'number'],
    ['frames/s', (market) => count(rateOf(history.at(-1), market)), 'number'],
    ['history', (market) => history.length > 1 ? curve((sample) => rateOf(sample, market)).svg : ''],
  ]);
}

function drawFollowers({ cluster }) {
  const wanted = $('#filter').value.toLowerCase();
  const followers = cluster.markets.flatMap((market) => (market.followers ?? []).map((each) => ({ ...each, market: market.market })));
  const span = (ns) => !Number.isFinite(ns) ? '?' : ns === 0 ? '0 s' : time(ns);
  $('#followers').hidden = !followers.length;
  table('#followers', followers.filter((each) => each.market.toLowerCase().includes(wanted))
    .sort((one, other) => !one.problem - !other.problem), 'None.', [
    ['follower', (each) => each.follower, 'short'], ['site', (each) => each.site, 'short'], ['market', (each) => each.market, 'short'],
    ['state', (each) => element('span', each.problem ? 'at-risk' : 'well', each.state), 'short'],
    ['txid', (each) => each.txid ?? '?', 'number'], ['lag', (each) => each.lag ?? '?', 'number'],
    ['behind for', (each) => span(each.lagNs), 'number'], ['silent for', (each) => span(each.silentNs), 'number'],
    ['problem', (each) => each.problem ?? '', 'wide'],
  ]);
}

function drawBackups({ cluster }) {
  const wanted = $('#filter').value.toLowerCase();
  const backups = cluster.markets.filter((market) => market.backup).map((market) => ({ ...market.backup, market: market.market }));
  $('#backups').hidden = !backups.length;
  table('#backups', backups.filter((backup) => backup.market.toLowerCase().includes(wanted))
    .sort((one, other) => backupRank(other) - backupRank(one)), 'None.', [
    ['market', (backup) => backup.market, 'short'],
    ['state', (backup) => element('span', backup.state === 'OK' ? 'well' : isUnrestorable(backup) ? 'down' : 'at-risk', backup.state), 'short'],
    ['txid', (backup) => backup.txid, 'number'], ['time, UTC', (backup) => backup.timeMs ? clock(backup.timeMs) : null, 'short'],
    ['pending for', (backup) => backup.pendingMs === null ? '?' : time(backup.pendingMs * 1e6), 'number'],
    ['reason', (backup) => backup.reason ?? '', 'wide'],
  ]);
}

// A node's own status takes precedence over its report, because it lists the replicas even while the node is down.
function drawReplicas({ cluster, statuses }) {
  const remote = cluster.nodes.filter((node) => !statuses.some((status) => status.node === node.node));
  const replicas = [...statuses, ...remote]
    .flatMap((node) => (node.stateMachineReplicas ?? []).map((replica) => ({ ...replica, node: node.node })));
  const silent = remote.filter((node) => node.startMs === undefined)
    .map((node) => ({ node: node.node, role: 'UNKNOWN', problem: 'the node does not report its replicas' }));
  const verdict = (replica) => replica.healthy ? 'well' :
    ['FAILED', 'STALLED'].includes(replica.role) || replica.divergedToTxid ? 'down' : 'at-risk';
  const rank = (replica) => ['down', 'at-risk', 'well'].indexOf(verdict(replica));
  const span = (value, unitNs) => !Number.isFinite(value) ? '?' : value === 0 ? '0 s' : time(value * unitNs);
  $('#replicas').hidden = !replicas.length;
  table('#replicas', replicas.length ? [...replicas, ...silent].sort((one, other) => rank(one) - rank(other)) : [], 'None.', [
    ['replica', (replica) => replica.replica ?? '?', 'short'], ['market', (replica) => replica.market ?? '?', 'short'],
    ['node', (replica) => replica.node, 'short'],
    ['role', (replica) => element('span', verdict(replica), replica.role), 'short'],
    ['txid', (replica) => replica.txid ?? '?', 'number'], ['behind for', (replica) => span(replica.lagNs, 1), 'number'],
    ['apply time', (replica) => replica.applyCount === 0 ? '-' : span(replica.meanApplyNs, 1), 'number'],
    ['snapshot age', (replica) => replica.snapshotTxid === 0 && replica.role !== 'RECOVERING' ? 'none' :
      span(replica.snapshotAgeMs, 1e6), 'number'],
    ['version', (replica) => (replica.version ?? '?') +
      (replica.logVersion && replica.logVersion !== replica.version ? `, log ${replica.logVersion}` : ''), 'number'],
    ['problem', (replica) => replica.problem ?? '', 'wide'],
  ]);
}

function drawStores({ stores = [] }) {
  const verdict = (replica) => replica.healthy ? 'well' : replica.state === 'absent' ? '' :
    ['silent', 'waits'].includes(replica.state) ? 'down' : 'at-risk';
  const span = (ms) => ms === undefined ? '?' : ms === 0 ? '0 s' : time(ms * 1e6);
  const rank = (replica) => ['down', 'at-risk', 'well', ''].indexOf(verdict(replica));
  const ifStored = ([heading, valueOf, className]) => [heading, (replica) => replica.state === 'absent' ? '' : valueOf(replica), className];
  const ifSharded = (column) => stores.some((replica) => replica.shard) ? [column] : [];
  $('#stores').hidden = !stores.length;
  table('#stores', [...stores].sort((one, other) => rank(one) - rank(other)), 'None.', [
    ['store', (replica) => replica.store, 'short'], ...ifSharded(['shard', (replica) => replica.shard, 'short']),
    ['node', (replica) => replica.node, 'short'],
    ['state', (replica) => element('span', verdict(replica), replica.state), 'short'],
    ...[
      ['format', (replica) => replica.format ?? '?', 'number'],
      ['full', (replica) => replica.fullPercent === undefined ? '?' : replica.fullPercent + ' %', 'number'],
      ['history', (replica) => replica.historyShortened ?
        element('span', 'at-risk', 'shortened to ' + span(replica.effectiveHistoryMs)) :
        span(replica.effectiveHistoryMs), 'number'],
      ['behind for', (replica) => span(replica.lagMs), 'number'],
      ['refused as full', (replica) => replica.refusedFull ?? '?', 'number'],
      ...ifSharded(['locks', (replica) => replica.locks ? `${replica.locks}, oldest ${span(replica.oldestLockAgeMs)}` :
        replica.locks ?? '?', 'number']),
      ...ifSharded(['move', (replica) => replica.movingTo ? `to ${replica.movingTo}, ${count(replica.copiedKeys)} keys copied` : '']),
      ['problem', (replica) => replica.problem, 'wide'],
    ].map(ifStored),
  ]);
}

function drawMachine({ statuses, files, events }) {
  const ofAll = (name) => statuses.flatMap((node) => (node[name] ?? []).map((each) => ({ ...each, node: node.node })));
  const snapshots = (node) => node.markets.filter((market) => market.snapshotTxid > 0);
  ['#readers', '#files', '#errors'].forEach((section) => $(section).hidden = !statuses.length);
  $('#events').hidden = !events || !statuses.length;
  table('#readers', ofAll('readers'), 'None.', [
    ['reader', (reader) => reader.reader], ['node', (reader) => reader.node],
    ['state', (reader) => element('span', reader.state === 'live' ? 'well' : 'at-risk', reader.state)],
    ['lag', (reader) => count(reader.lagFrames), 'number'], ['behind for', (reader) => time(reader.lagNs), 'number'],
    ['frames/s', (reader) => count(reader.framesPerSecond), 'number'], ['retained', (reader) => bytes(reader.keptBytes), 'number'],
    ['error', (reader) => reader.error ?? '', 'wide'],
  ]);
  table('#files', statuses.map((node) => ({ ...node, ...files?.find((each) => each.node === node.node) })), 'None.', [
    ['node', (node) => node.node], ['journal', (node) => bytes(node.journalBytes), 'number'],
    ['disk free', (node) => node.diskBytes ? `${bytes(node.freeBytes)} of ${bytes(node.diskBytes)}` : null, 'number'],
    ['markets with a snapshot', (node) => node.markets.length ? `${snapshots(node).length} of ${node.markets.length}` : null, 'number'],
    ['newest snapshots', (node) => bytes(snapshots(node).reduce((sum, market) => sum + market.snapshotBytes, 0)), 'number'],
    ['published files', (node) => DOWNLOAD_STATES[node.announced] ?? node.announced],
  ]);
  table('#events', [...events ?? []].reverse(), 'None.', [
    ['time, UTC', (event) => clock(Date.parse(event.time)), 'short'], ['node', (event) => event.node, 'short'],
    ['event', (event) => event.kind, 'short'], ['duration', (event) => time(event.durationNs), 'number'],
    ['description', (event) => (event.markets.length > 4 ? event.markets.length + ' markets' : event.markets.join(', ')) +
      (event.markets.length ? ': ' : '') + event.what + (event.cause ? '; ' + event.cause : ''), 'wide'],
  ]);
  table('#errors', ofAll('errors').sort((one, other) => other.lastMs - one.lastMs), 'None.', [
    ['last seen, UTC', (error) => clock(error.lastMs), 'short'], ['node', (error) => error.node, 'short'],
    ['count', (error) => error.count, 'number'], ['error', (error) => error.text, 'wide'],
  ]);
}

function showVerdict(className, text, meaning) {
  $('#verdict').className = className;
  $('#verdict').textContent = text;
  $('#meaning').textContent = meaning;
  document.title = 'Belay: ' + text;
}

function draw(isSaved) {
  showVerdict(shown.cluster.verdict, shown.cluster.verdict.replace('-', ' ').toUpperCase(),
    HEALTH_MEANINGS[shown.cluster.verdict] ?? '');
  $('#time').textContent = (isSaved ? 'saved ' : '') + (shown.dated ? clock(shown.dated) + ' UTC' : '');
  $('#reasons').replaceChildren(...shown.cluster.reasons.map((reason) => element('li', '', reason)));
  $('#charts').hidden = isSaved && history.length < 2;
  chart('#rate', (sample) => sample.rate, count);
  chart('#latency', (sample) => sample.p99, time);
  drawNodes(shown);
  drawMarkets(shown);
  drawFollowers(shown);
  drawBackups(shown);
  drawReplicas(shown);
  drawStores(shown);
  drawMachine(shown);
}

async function follow() {
  try {
    const response = await fetch('data.json', { signal: AbortSignal.timeout(8000) });
    addSample(await response.json());
    draw(false);
    document.body.className = '';
  } catch {
    // The displayed data is stale, and must not appear healthy.
    showVerdict('down', 'NO CONNECTION', 'the data below is stale');
    document.body.className = 'stale';
  }
  setTimeout(follow, 1000);
}

$('#filter').addEventListener('input', () => shown && [drawMarkets, drawFollowers, drawBackups].forEach((drawPart) => drawPart(shown)));
const saved = JSON.parse($('#saved').textContent);
if (saved.length) {
  saved.forEach(addSample);
  draw(true);
} else {
  follow();
}
