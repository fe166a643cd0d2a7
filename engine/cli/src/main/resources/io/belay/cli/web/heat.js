
// The heat maps of the stores. Keys are user data: the server escapes their bytes, and they are inserted only as text nodes.

const HEAT_SHADES = 6; // Each shade stands for up to twice the load of the one before it.
const HEAT_MOVES = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

let heatStores = [];

const keyText = (key) => element('bdi', '', key ?? '(hidden)');
const boundText = (key, ifEmpty) => key === '' ? ifEmpty : keyText(key);
const minuteText = (minute) => minute.slice(11, 16);
const heatAmount = (view, value) => view.by === 'bytes' ? bytes(value) : count(value);

function withRole(role, made) {
  made.setAttribute('role', role);
  return made;
}

function describeHeatCell(view, range, column) {
  const value = range.counts[column];
  const amount = value === null ? 'unknown, because no replica has samples' :
    (range.complete[column] ? 'about ' : 'at least ') + heatAmount(view, value) + (view.by === 'bytes' ? '' : ' ' + view.by);
  return [`${minuteText(view.minutes[column])} UTC: ${amount}. Keys from `, boundText(range.from, 'the first key'), ' to ',
    boundText(range.to, 'the last key'), `, now in shard ${range.shard}.`];
}

function heatGrid(view, limits, details) {
  const cellsByRow = view.ranges.map((range, row) => range.counts.map((value, column) => {
    const shade = value === null ? '-unknown' : value === 0 ? 0 : 1 + limits.findIndex((limit) => value <= limit);
    const cell = withRole('gridcell',
      element('span', 'heat-cell heat' + shade + (value === null || range.complete[column] ? '' : ' heat-partial')));
    cell.dataset.position = [view.store, row, column].join('/');
    cell.tabIndex = row === 0 && column === view.minutes.length - 1 ? 0 : -1;
    cell.onmouseenter = cell.onfocus = () => details.replaceChildren(...describeHeatCell(view, range, column));
    cell.onkeydown = (event) => {
      const move = HEAT_MOVES[event.key];
      if (move) {
        event.preventDefault();
        cellsByRow[row + move[0]]?.[column + move[1]]?.focus();
      }
    };
    return cell;
  }));
  const grid = withRole('grid', element('div', '', ...view.ranges.map((range, row) => {
    const isBoundary = range.shard !== view.ranges[row - 1]?.shard;
    return withRole('row', element('div', 'heat-row' + (isBoundary ? ' boundary' : ''),
      withRole('rowheader', element('span', 'heat-label', isBoundary ? range.shard : '')),
      withRole('rowheader', element('span', 'heat-label', boundText(range.from, '(first key)'))),
      element('div', 'heat-cells', ...cellsByRow[row])));
  })));
  grid.setAttribute('aria-label', `Load of store ${view.store} by key range and minute`);
  return grid;
}

function heatLegend(view, limits) {
  const entry = (className, text) => element('span', '', element('span', 'heat-cell ' + className), text);
  return element('p', 'heat-legend', 'Per minute:', entry('heat0', 'none'),
    ...limits.flatMap((limit, i) => limit ? [entry('heat' + (i + 1), '\u2264 ' + heatAmount(view, limit))] : []),
    entry('heat0 heat-partial', 'incomplete'), entry('heat-unknown', 'unknown'));
}

function heatCard(store) {
  const title = element('h3', '', store.store);
  const view = store.views?.find((each) => each.by === $('#heat-measure').value);
  if (!view) {
    return element('article', '', title, element('p', 'down', 'The load is unknown: ' + store.error));
  }
  const highest = view.ranges.reduce((top, range) => Math.max(top, ...range.counts), 0);
  const limits = Array.from({ length: HEAT_SHADES }, (_, i) => Math.floor(highest / 2 ** (HEAT_SHADES - 1 - i)));
  const details = withRole('status',
    element('p', 'heat-details', 'For details, point at a cell, or use Tab and the arrow keys.'));
  const { totals } = view;
  return element('article', '', title,
    ...view.problems.map((problem) => element('p', 'at-risk', 'Warning: ' + problem)),
    element('p', '', (view.problems.length ? 'At least ' : '') +
      `${count(totals.reads)} reads, ${count(totals.writes)} writes, ` +
      `${bytes(totals.bytes)} and ${count(totals.conflicts)} conflicts in all shards. Times are in UTC.` +
      (view.ranges[0].from === undefined ? ' Keys are hidden: see --show-keys.' : '')),
    element('div', 'heat-row', element('span', 'heat-label', 'shard'), element('span', 'heat-label', 'from key'),
      element('div', 'heat-cells', ...view.minutes.map((minute, i) => element('span', '', i % 6 ? '' : minuteText(minute))))),
    heatGrid(view, limits, details), heatLegend(view, limits), details,
    element('h4', '', 'Hot keys'),
    !view.hotKeys.length ? element('p', '', 'None was found.') : element('ol', '', ...view.hotKeys.map((hot) =>
      element('li', '', keyText(hot.key),
        ` in shard ${hot.shard}: ${heatAmount(view, hot.count)} (${Math.round(100 * hot.count / totals[view.by])} %)`))));
}

function drawHeat() {
  const focused = document.activeElement?.dataset?.position;
  $('#heat').hidden = !heatStores.length;
  $('#heat > div').replaceChildren(...heatStores.map(heatCard));
  [...document.querySelectorAll('#heat [data-position]')].find((cell) => cell.dataset.position === focused)
    ?.focus({ preventScroll: true });
}

async function followHeat() {
  try {
    heatStores = (await (await fetch('heat.json', { signal: AbortSignal.timeout(30000) })).json()).stores;
  } catch {
    heatStores = [{ store: 'All stores', error: 'the dashboard has not responded' }];
  }
  drawHeat();
  setTimeout(followHeat, 5000);
}

$('#heat-measure').addEventListener('change', drawHeat);
if (!saved.length) {
  followHeat();
}
