
'use strict';

// What users have named reaches the page as text nodes only: nothing here parses markup.

const POINTS_MAX = 600;
const ROWS_MAX = 100;
const SVG = 'http://www.w3.org/2000/svg';

const history = []; // Of each look: its time, and rate and p99 by market.
let shown = null;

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

// A node's own status in the form of a cluster's.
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
      const isWell = ['LIVE', 'FOLLOWING', 'PASSING'].includes(market.state) || market.role === '-';
      markets.set(market.market, {
        ...market,
        backup: combinedBackup(statuses, market.market),
        owner: market.role === 'owner' ? node.node : null,
        standby: market.role === 'standby' ? node.node : null,
        verdict: !node.alive || !isWell ? 'down' : market.role === 'owner' && market.w === 1 ? 'at-risk' : 'well',
      });
    }
  }
  const verdicts = [...nodes.map((node) => node.state === 'UP' ? 'well' : 'down'), ...[...markets.values()].map((m) => m.verdict)];
  const badBackups = [...markets.values()].filter((market) => market.backup && market.backup.state !== 'OK').length;
  if (badBackups) {
    verdicts.push('at-risk');
  }
  return {
    verdict: ['down', 'at-risk', 'well'].find((verdict) => verdicts.includes(verdict)) ?? 'down',
    reasons: [nodes.length ? 'Only what ' + nodes.map((node) => node.node).join(' and ') + ' can see.' : 'No node was found.',
      ...badBackups ? [`Markets whose backup is not OK: ${badBackups}.`] : []],
    nodes, coordinators: [], markets: [...markets.values()],
  };
}

// Takes what the server answers, a saved 'cluster status', or a saved 'status'.
function take(sample) {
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
  shown = { cluster, statuses, dated, files: sample.files, events: sample.events };
}

// From 0 to the highest value, with gaps where none is known.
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
    element('div', 'scale', top > 1 ? 'highest ' + format(top) : '\u00a0'), svg,
    element('div', 'scale', element('span', '', history.length > 1 ? time(span * 1e6) + ' before' : ''), element('span', '', 'last look')));
}

// A column is its heading, its cell, and its class.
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

function card(name, state, verdict, figures) {
  return element('article', '', element('h3', '', element('span', '', name), element('span', verdict, state)),
    element('dl', '', ...figures.filter(([, value]) => value !== undefined)
      .flatMap(([label, value]) => [element('dt', '', label), element('dd', '', value)])));
}

function drawNodes({ cluster, dated }) {
  const verdicts = { 'UP': 'well', 'OLD VERSION': 'at-risk' };
  const cards = cluster.nodes.map((node) => card(node.node, node.state, verdicts[node.state] ?? 'down', [
    ['endpoint', node.endpoint],
    ...node.owns === undefined ? [] : [
      ['runs for', dated && node.state === 'UP' ? time((dated - node.startMs) * 1e6) : undefined],
      ['owns markets', node.owns], ['clients', node.clients],
      ['acks p50, p99', time(node.ackP50Ns) + ', ' + time(node.ackP99Ns)], ['syncs p99', time(node.forceP99Ns)],
      ['errors', node.errorCount]],
  ]));
  if (cluster.coordinators.length) {
    const there = cluster.coordinators.filter((each) => ['LEADS', 'THERE'].includes(each.state)).length;
    cards.push(card('Coordinators', `${there} of ${cluster.coordinators.length}`,
      !cluster.coordinators.some((each) => each.state === 'LEADS') ? 'down' :
        there < cluster.coordinators.length ? 'at-risk' : 'well',
      cluster.coordinators.map((each) => [each.coordinator, each.state])));
  }
  $('#nodes .cards').replaceChildren(...cards);
}

function drawMarkets({ cluster }) {
  const wanted = $('#filter').value.toLowerCase();
  const rank = (market) => ['down', 'at-risk', 'well'].indexOf(market.verdict);
  const rateOf = (look, market) => look.markets.get(market.market)?.rate;
  table('#markets', cluster.markets.filter((market) => market.market.toLowerCase().includes(wanted))
    .sort((one, other) => rank(one) - rank(other)), 'None.', [
    ['market', (market) => market.market],
    ['state', (market) => element('span', market.verdict, market.state + (market.w ? ', W=' + market.w : '')), 'short'],
    ['owner', (market) => market.owner], ['standby', (market) => market.standby],
    ['one more loss', (market) => market.oneMoreLoss],
    ['lag', (market) => market.standbyLag, 'number'], ['ack p99', (market) => time(market.ackP99Ns), 'number'],
    ['txid', (market) => market.committedTxid, 'number'],
    ['frames/s', (market) => count(rateOf(history.at(-1), market)), 'number'],
    ['over time', (market) => history.length > 1 ? curve((look) => rateOf(look, market)).svg : ''],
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

function drawMachine({ statuses, files, events }) {
  const ofAll = (name) => statuses.flatMap((node) => (node[name] ?? []).map((each) => ({ ...each, node: node.node })));
  const snapshots = (node) => node.markets.filter((market) => market.snapshotTxid > 0);
  ['#readers', '#files', '#errors'].forEach((section) => $(section).hidden = !statuses.length);
  $('#events').hidden = !events || !statuses.length;
  table('#readers', ofAll('readers'), 'None.', [
    ['reader', (reader) => reader.reader], ['node', (reader) => reader.node],
    ['state', (reader) => element('span', reader.state === 'live' ? 'well' : 'at-risk', reader.state)],
    ['lag', (reader) => count(reader.lagFrames), 'number'], ['behind for', (reader) => time(reader.lagNs), 'number'],
    ['frames/s', (reader) => count(reader.framesPerSecond), 'number'], ['kept', (reader) => bytes(reader.keptBytes), 'number'],
    ['error', (reader) => reader.error ?? '', 'wide'],
  ]);
  table('#files', statuses.map((node) => ({ ...node, ...files?.find((each) => each.node === node.node) })), 'None.', [
    ['node', (node) => node.node], ['journal', (node) => bytes(node.journalBytes), 'number'],
    ['disk free', (node) => node.diskBytes ? `${bytes(node.freeBytes)} of ${bytes(node.diskBytes)}` : null, 'number'],
    ['markets with a snapshot', (node) => node.markets.length ? `${snapshots(node).length} of ${node.markets.length}` : null, 'number'],
    ['newest snapshots', (node) => bytes(snapshots(node).reduce((sum, market) => sum + market.snapshotBytes, 0)), 'number'],
    ['announced files', (node) => node.announced],
  ]);
  table('#events', [...events ?? []].reverse(), 'None.', [
    ['UTC', (event) => clock(Date.parse(event.time)), 'short'], ['node', (event) => event.node, 'short'],
    ['event', (event) => event.kind, 'short'], ['duration', (event) => time(event.durationNs), 'number'],
    ['what', (event) => (event.markets.length > 4 ? event.markets.length + ' markets' : event.markets.join(', ')) +
      (event.markets.length ? ': ' : '') + event.what + (event.cause ? '; ' + event.cause : ''), 'wide'],
  ]);
  table('#errors', ofAll('errors').sort((one, other) => other.lastMs - one.lastMs), 'None.', [
    ['last, UTC', (error) => clock(error.lastMs), 'short'], ['node', (error) => error.node, 'short'],
    ['times', (error) => error.count, 'number'], ['error', (error) => error.text, 'wide'],
  ]);
}

function showVerdict(className, words) {
  $('#verdict').className = className;
  $('#verdict').textContent = words;
  document.title = 'Belay: ' + words;
}

function draw(isSaved) {
  showVerdict(shown.cluster.verdict, shown.cluster.verdict.replace('-', ' ').toUpperCase());
  $('#time').textContent = (isSaved ? 'saved ' : '') + (shown.dated ? clock(shown.dated) + ' UTC' : '');
  $('#reasons').replaceChildren(...shown.cluster.reasons.map((reason) => element('li', '', reason)));
  $('#charts').hidden = isSaved && history.length < 2;
  chart('#rate', (look) => look.rate, count);
  chart('#latency', (look) => look.p99, time);
  drawNodes(shown);
  drawMarkets(shown);
  drawBackups(shown);
  drawMachine(shown);
}

async function follow() {
  try {
    const answer = await fetch('data.json', { signal: AbortSignal.timeout(8000) });
    take(await answer.json());
    draw(false);
    document.body.className = '';
  } catch {
    // What stands there is old, and must not look well.
    showVerdict('down', 'NO CONNECTION');
    document.body.className = 'stale';
  }
  setTimeout(follow, 1000);
}

$('#filter').addEventListener('input', () => shown && [drawMarkets, drawBackups].forEach((drawPart) => drawPart(shown)));
const saved = JSON.parse($('#saved').textContent);
if (saved.length) {
  saved.forEach(take);
  draw(true);
} else {
  follow();
}
