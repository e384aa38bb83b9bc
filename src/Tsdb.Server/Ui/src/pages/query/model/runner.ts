import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { ApiError } from "../../../api/client";
import { nextPaint } from "../../../api/pacing";
import { cursor } from "../../../chart/cursor";
import { gridFor } from "../../../series/grid";
import { assignStyles, styleCount } from "../../../series/styles";
import { amend, view } from "../../../state/address";
import { second } from "../../../text/duration";
import { retryDelay } from "../../../widgets/hooks";
import { askedIn, evaluate, QueryFailure, type Request, type Result, stepOf } from "./evaluate";

export const running = signal<(Request & { since: number }) | undefined>(undefined);
export const failure = signal<{ cause: QueryFailure; retryAt?: number } | undefined>(undefined);
export const wasStopped = signal(false);

/** The last successful result, kept while the next is loading or has failed. */
export const result = signal<Result | undefined>(undefined);

/** Defers secondary work until a link's result is displayed, for at most 500 ms. */
export const isOpening = signal(true);

function endOpening() {
  isOpening.value = false;
}

/** The ID of the line assigned to each style. */
export const styleHolders = signal<string[]>([]);

/** Changes when a new request is needed, not when only the presentation changes. */
export const question = computed(() => {
  const { page, tenant, range, end, step, display, steps } = view.value;
  return JSON.stringify([askedIn(view.value), page, tenant, range, end, step, display, steps]);
});

const live = computed(() => view.value.live);
let underway: AbortController | undefined;
let nextRun = 0;

export function followAddress() {
  question.subscribe(() => {
    if (cursor.value?.isPinned) cursor.value = undefined;
    if (result.value?.tenant !== view.value.tenant) result.value = undefined;
    run();
  });
  setTimeout(endOpening, 500);
  effect(() => {
    if (isOpening.value && !running.value) nextPaint().then(endOpening);
  });
  effect(() => {
    if (live.value) untracked(() => running.value || failure.value || refreshLater());
  });
}

export async function run(failures = 0) {
  abandon();
  const { page, tenant, display, steps, range, end } = view.value;
  const asked = askedIn(view.value);
  if (!asked.length) result.value = failure.value = undefined;
  if (!asked.length || page !== "query") return;

  const request = {
    asked,
    tenant,
    display,
    range,
    end,
    grid: gridFor(view.value, stepOf(view.value)),
    instant: display === "table" && !steps ? (end ?? Date.now()) : undefined,
  };
  underway = new AbortController();
  const { signal } = underway;
  running.value = { ...request, since: Date.now() };
  try {
    // Paint the zoom preview first: on a small machine, the large response would occupy all CPUs.
    if (result.value && result.value.lines.length > styleCount) await nextPaint();
    const found = await evaluate(request, signal);
    if (!signal.aborted) batch(() => succeed(found));
  } catch (error) {
    if (!signal.aborted) batch(() => fail(error instanceof QueryFailure ? error : new QueryFailure(asked[0], error as Error), failures));
  }
}

/** Cancels the run and any pending retry. */
export function stop() {
  if (!running.value && !failure.value?.retryAt) return;
  abandon();
  failure.value = undefined;
  wasStopped.value = true;
  amend({ live: undefined });
}

function abandon() {
  underway?.abort();
  clearTimeout(nextRun);
  running.value = undefined;
  wasStopped.value = false;
}

function succeed(found: Result) {
  if (JSON.stringify(found.asked) !== JSON.stringify(result.value?.asked)) styleHolders.value = [];
  if (found.display === "chart") keepStyles(found);
  running.value = failure.value = undefined;
  result.value = found;
  refreshLater();
}

function keepStyles({ lines }: Result) {
  const { colors } = view.value;
  styleHolders.value = assignStyles(lines, colors.length ? colors : styleHolders.value);

  // The URL lists style assignments only if they cannot be derived from the result.
  const areEvident = lines.length <= styleCount && styleHolders.value.join() === assignStyles(lines, []).join();
  amend({ colors: areEvident ? [] : styleHolders.value });
}

function fail(cause: QueryFailure, failures: number) {
  abandon();
  const { error } = cause;
  const delay = error instanceof ApiError ? (error.status === 0 ? retryDelay(failures) : error.retryAfter) : undefined;
  failure.value = { cause, retryAt: delay && Date.now() + delay };
  if (delay) nextRun = setTimeout(() => run(failures + 1), delay);
}

/** At least one step: a more frequent refresh would return no new step. */
export const refreshInterval = () => Math.max(second, live.value ?? 0, stepOf(view.value));

function refreshLater() {
  const due = Date.now() + refreshInterval();
  const look = () => {
    if (!live.value || view.value.end !== undefined || view.value.display === "explain") return;
    if (Date.now() >= due && !document.hidden && !cursor.value?.isPinned) run();
    else nextRun = setTimeout(look, second);
  };
  clearTimeout(nextRun);
  look();
}
