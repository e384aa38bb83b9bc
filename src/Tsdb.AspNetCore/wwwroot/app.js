// biome-ignore lint/suspicious/noRedundantUseStrict: this is a classic script, not a module
'use strict';

const form = document.getElementById('query-form');
const status = document.getElementById('status');
const chart = document.getElementById('chart');
const table = document.getElementById('result');
const maxSeries = 50;

document.getElementById('example').textContent =
  `curl ${location.origin}/write --data-binary 'weather,city=Berlin temperature=21.5'\n` +
  `curl '${location.origin}/api/v1/query?query=weather_temperature'`;

loadMetricNames();
restoreFromLink();

form.addEventListener('submit', event => {
  event.preventDefault();
  const link = new URLSearchParams(new FormData(form));
  history.replaceState(null, '', `?${link}`);
  run();
});

async function run() {
  const range = Number(form.range.value);
  const end = form.end.value ? new Date(form.end.value).getTime() / 1000 : Date.now() / 1000;
  const step = Math.max(1, Math.round(range / 500));
  const body = new URLSearchParams({ query: form.query.value, start: end - range, end, step });
  if (step > 300) {
    body.set('lookback_delta', step); // look back to the previous step, so that no sample falls between two steps
  }
  const startedAt = performance.now();
  try {
    const response = await fetch('api/v1/query_range', { method: 'POST', body });
    const payload = await response.json();
    if (payload.status !== 'success') {
      throw new Error(payload.error);
    }
    show(payload.data.result, end - range, end, Math.round(performance.now() - startedAt));
  } catch (error) {
    hideResult(true);
    setStatus(error.message, true);
  }
}

function show(series, start, end, milliseconds) {
  const shown = series.slice(0, maxSeries);
  const truncation = series.length > shown.length ? `, showing the first ${shown.length}` : '';
  const hint = series.length === 0 ? '; for older samples, increase the range or change the end time' : '';
  setStatus(`${series.length} series in ${milliseconds} ms${truncation}${hint}`, false);
  hideResult(shown.length === 0);
  document.getElementById('start').hidden = true;
  draw(shown, start, end);
  table.tBodies[0].replaceChildren(...shown.map(row));
}

function hideResult(isHidden) {
  table.hidden = isHidden;
  chart.toggleAttribute('hidden', isHidden); // SVG elements support the attribute but not the property
}

function row(series, index) {
  const cells = document.createElement('tr');
  const swatch = document.createElement('i');
  swatch.style.setProperty('background', color(index));
  cells.insertCell().append(swatch);
  cells.insertCell().textContent = nameOf(series.metric);
  cells.insertCell().textContent = series.values.at(-1)[1];
  return cells;
}

function draw(series, start, end) {
  const values = series.flatMap(one => one.values.map(point => Number(point[1]))).filter(Number.isFinite);
  let low = values.reduce((a, b) => Math.min(a, b), Infinity);
  let high = values.reduce((a, b) => Math.max(a, b), -Infinity);
  if (low === high) {
    [low, high] = [low - 1, high + 1];
  }
  const x = time => 60 + (time - start) / (end - start) * 930;
  const y = value => 290 - (value - low) / (high - low) * 270;
  const parts = [];
  for (let i = 0; i <= 4; i++) {
    const value = low + (high - low) * i / 4;
    parts.push(element('line', { x1: 60, x2: 990, y1: y(value), y2: y(value) }));
    parts.push(element('text', { x: 54, y: y(value) + 4, 'text-anchor': 'end' }, Number(value.toPrecision(4))));
    const time = start + (end - start) * i / 4;
    parts.push(element('text', { x: x(time), y: 312, 'text-anchor': i === 0 ? 'start' : i === 4 ? 'end' : 'middle' }, new Date(time * 1000).toLocaleString()));
  }
  series.forEach((one, index) => {
    const points = one.values.filter(point => Number.isFinite(Number(point[1]))).map(point => `${x(point[0]).toFixed(1)},${y(Number(point[1])).toFixed(1)}`);
    if (points.length === 1) {
      points.push(points[0]); // a single point is invisible, but a zero-length line renders as a dot
    }
    parts.push(element('polyline', { points: points.join(' '), stroke: color(index) }));
  });
  chart.replaceChildren(...parts);
}

function element(name, attributes, text) {
  const node = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) {
    node.setAttribute(key, value);
  }
  if (text !== undefined) {
    node.textContent = text;
  }
  return node;
}

function nameOf(metric) {
  const { __name__: name = '', ...labels } = metric;
  const list = Object.entries(labels).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return list.length > 0 || !name ? `${name}{${list.join(', ')}}` : name;
}

function color(index) {
  return `hsl(${(index * 137.5 + 210) % 360} 60% 50%)`;
}

function setStatus(text, isError) {
  status.textContent = text;
  status.className = isError ? 'error' : '';
}

async function loadMetricNames() {
  const response = await fetch('api/v1/label/__name__/values?limit=1000');
  if (response.ok) {
    const options = (await response.json()).data.map(name => Object.assign(document.createElement('option'), { value: name }));
    document.getElementById('metrics').replaceChildren(...options);
  }
}

function restoreFromLink() {
  const link = new URLSearchParams(location.search);
  for (const [name, value] of link) {
    if (form.elements[name]) {
      form.elements[name].value = value;
    }
  }
  if (link.get('query')) {
    run();
  }
}
