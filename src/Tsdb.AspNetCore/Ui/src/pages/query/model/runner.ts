import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { ApiError } from "../../../api/client";
import { nextPaint } from "../../../api/pacing";
import { cursor } from "../../../chart/cursor";
import { gridFor } from "../../../series/grid";
import type { QueryTarget } from "../../../series/response";
import { assignStyles, styleCount } from "../../../series/styles";
import { replaceView, view } from "../../../state/url";
import { second } from "../../../text/duration";
import { retryDelay } from "../../../widgets/hooks";
import { evaluate, QueryFailure, type Request, type Result, stepOf, targetsOf } from "./evaluate";

export const running = signal<(Request & { since: number }) | undefined>(undefined);
export const failure = signal<{ cause: QueryFailure; retryAt?: number } | undefined>(undefined);
export const wasStopped = signal(false);

/** True once a run has taken much longer than the interval of a live graph. */
const isHanging = signal(false);
const minHangMs = 5 * second;

/** The last successful result, kept while the next is loading or has failed. */
export const result = signal<Result | undefined>(undefined);

/** Defers secondary work until a link's result is displayed, for at most 500 ms. */
export const isInitialLoad = signal(true);

function endInitialLoad() {
  isInitialLoad.value = false;
}

/** The ID of the line assigned to each style. */
export const styleAssignments = signal<string[]>([]);

/** Changes when a new request is needed, not when only the presentation changes. */
export const requestKey = computed(() => {
  const { page, tenant, db, sql, variables, range, end, step, display, steps, stack, utc } = view.value;
  return JSON.stringify([targetsOf(view.value), page, tenant, db, sql, variables, range, end, step, display, steps, stack, utc]);
});

const live = computed(() => view.value.live);
let inFlight: AbortController | undefined;
let nextRun = 0;

export function followUrl() {
  requestKey.subscribe(() => {
    if (cursor.value?.isPinned) cursor.value = undefined;
    if (result.value?.tenant !== view.value.tenant || result.value.sql !== view.value.sql) result.value = undefined;
    run();
  });
  setTimeout(endInitialLoad, 500);
  effect(() => {
    if (isInitialLoad.value && !running.value) nextPaint().then(endInitialLoad);
  });
  effect(() => {
    if (live.value) untracked(() => running.value || failure.value || scheduleRefresh());
  });
}

/** @param confirmed A query that may change data. It is run alone, and only this once. */
export async function run(failures = 0, confirmed?: QueryTarget) {
  abortRun();
  const { page, tenant, db, sql, variables, display, steps, stack, range, end } = view.value;
  const targets = confirmed ? [confirmed] : targetsOf(view.value);
  if (!targets.length) result.value = failure.value = undefined;
  if (!targets.length || page !== "query") return;

  const now = Date.now();
  const grid = gridFor({ range, end: end ?? now }, stepOf(view.value));
  const request = {
    targets,
    tenant,
    db,
    sql,
    variables,
    isConfirmed: confirmed !== undefined,
    display,
    range,
    end,
    grid,
    stack,
    now,
    isInstant: display === "table" && !steps,
  };
  inFlight = new AbortController();
  const { signal } = inFlight;
  running.value = { ...request, since: Date.now() };
  const hangTimer = setTimeout(() => (isHanging.value = !signal.aborted), Math.max(minHangMs, 2 * (live.value ?? 0)));
  try {
    // Paint the zoom preview first: on a small machine, the large response would occupy all CPUs.
    if (result.value && result.value.lines.length > styleCount) await nextPaint();
    const evaluated = await evaluate(request, signal);
    if (!signal.aborted) batch(() => succeed(evaluated));
  } catch (error) {
    if (!signal.aborted) batch(() => fail(error instanceof QueryFailure ? error : new QueryFailure(targets[0], error as Error), failures, !confirmed));
  }
  clearTimeout(hangTimer);
  if (!signal.aborted) isHanging.value = false;
}

/** Cancels the run and any pending retry. */
export function stop() {
  if (!running.value && !failure.value?.retryAt) return;
  abortRun();
  failure.value = undefined;
  wasStopped.value = true;
  replaceView({ live: undefined });
}

function abortRun() {
  inFlight?.abort();
  clearTimeout(nextRun);
  running.value = undefined;
  wasStopped.value = isHanging.value = false;
}

function succeed(evaluated: Result) {
  if (JSON.stringify(evaluated.targets) !== JSON.stringify(result.value?.targets)) styleAssignments.value = [];
  if (evaluated.display === "chart") keepStyles(evaluated);
  if (cursor.value && cursor.value.time < evaluated.grid.start) cursor.value = undefined; // a pinned one has scrolled out
  running.value = failure.value = undefined;
  result.value = evaluated;
  scheduleRefresh();
}

function keepStyles({ lines }: Result) {
  const { colors } = view.value;
  styleAssignments.value = assignStyles(lines, colors.length ? colors : styleAssignments.value);

  // The URL lists style assignments only if they cannot be derived from the result.
  const areDerivable = lines.length <= styleCount && styleAssignments.value.join() === assignStyles(lines, []).join();
  replaceView({ colors: areDerivable ? [] : styleAssignments.value });
}

function fail(cause: QueryFailure, failures: number, canRetry: boolean) {
  abortRun();
  const { error } = cause;
  const delay = error instanceof ApiError && canRetry ? delayAfter(error, failures) : undefined;
  failure.value = { cause, retryAt: delay && Date.now() + delay };
  if (delay) nextRun = setTimeout(() => run(failures + 1), delay);
}

/** Undefined if the query is not repeated. A live graph outlasts any outage, also one that a proxy reports without `Retry-After`. */
function delayAfter({ status, retryAfter }: ApiError, failures: number): number | undefined {
  if (status === 0) return retryDelay(failures);
  return retryAfter ?? (isLive() && (status >= 500 || status === 429) ? retryDelay(failures) : undefined);
}

const isLive = () => live.value !== undefined && view.value.end === undefined && view.value.display !== "explain";

/** True if the query page is not being refreshed, although that is turned on. */
export const isLivePaused = () => view.value.page === "query" && (!isLive() || failure.value !== undefined || isHanging.value);

/** At least one step: a more frequent refresh would return no new step. */
export const refreshInterval = () => Math.max(second, live.value ?? 0, stepOf(view.value));

function scheduleRefresh() {
  const due = Date.now() + refreshInterval();
  const tick = () => {
    if (!isLive()) return;
    if (Date.now() >= due && !document.hidden) run();
    else nextRun = setTimeout(tick, second);
  };
  clearTimeout(nextRun);
  tick();
}
