import type { ActiveTarget, DroppedTarget, LabelMap, RelabelStep, TargetList } from "../../api/monitoring";
import { type Labels, toLabels } from "../../promql/labels";
import { compareNaturally } from "../../text/strings";
import { type Entry, filterEntries, labelMapText } from "./listing";

export interface TargetEntry<T extends DroppedTarget> extends Entry {
  /** Stays the same across refreshes. */
  key: string;
  target: T;
}

export interface Job {
  name: string;
  /** The counts are those of the whole job, whatever the filter. */
  up: number;
  total: number;
  droppedTotal: number;
  isDroppedListCut: boolean;
  /** Why its discovery fails. */
  errors: string[];
  active: TargetEntry<ActiveTarget>[];
  dropped: TargetEntry<DroppedTarget>[];
}

/** Includes the jobs without targets. */
export function groupByJob({ activeTargets, droppedTargets, droppedTargetCounts, discoveryErrors = {} }: TargetList): Job[] {
  const activeByJob = Map.groupBy(activeTargets, (target) => target.scrapePool);
  const droppedByJob = Map.groupBy(droppedTargets, (target) => target.scrapePool);
  const droppedCounts = new Map(Object.entries(droppedTargetCounts));
  const errors = new Map(Object.entries(discoveryErrors));
  return [...new Set([...activeByJob.keys(), ...droppedCounts.keys()])].sort(compareNaturally).map((name) => {
    const [active, dropped, droppedTotal] = [activeByJob.get(name) ?? [], droppedByJob.get(name) ?? [], droppedCounts.get(name) ?? 0];
    return {
      name,
      up: active.filter((target) => target.health === "up").length,
      total: active.length,
      droppedTotal,
      isDroppedListCut: dropped.length < droppedTotal,
      errors: errors.get(name) ?? [],
      active: active.map((target) => {
        const key = `${target.scrapeUrl} ${labelMapText(target.labels)}`;
        return { key, target, state: target.health, text: `${name} ${key} ${target.lastError}` };
      }),

      // Discovery may report the same labels more than once.
      dropped: [...Map.groupBy(dropped, (target) => labelMapText(target.discoveredLabels))].flatMap(([labels, copies]) =>
        copies.map((target, i) => ({ key: `${i}${labels}`, target, state: "dropped", text: `${name} ${labels}` })),
      ),
    };
  });
}

export const filterJobs = (jobs: Job[], state: string, search: string) =>
  jobs
    .map((job) => ({ ...job, active: filterEntries(job.active, state, search), dropped: filterEntries(job.dropped, state, search) }))
    .filter((job) => job.active.length || job.dropped.length || filterEntries([{ state: "", text: job.name }], state, search).length);

export interface LabelChange {
  kind: "added" | "changed" | "removed";
  name: string;
  before: string;
  after: string;
}

// An empty value is the same as no label.
function changesBetween(input: Labels, output: Labels): LabelChange[] {
  return [...new Set([...input.keys(), ...output.keys()])].sort().flatMap((name) => {
    const [before, after] = [input.get(name) ?? "", output.get(name) ?? ""];
    return before === after ? [] : [{ kind: !before ? "added" : after ? "changed" : "removed", name, before, after }];
  });
}

/** Returns what each step changed, up to the step that drops the target. */
export function traceRelabeling(discovered: LabelMap, steps: RelabelStep[]) {
  const applied = steps.slice(0, steps.findIndex((step) => !step.keep) + 1 || undefined);
  return applied.map(({ rule, output, keep }, i) => ({
    number: i + 1,
    rule,
    isDrop: !keep,
    changes: keep ? changesBetween(toLabels(i ? steps[i - 1].output : discovered), toLabels(output)) : [],
  }));
}

const defaults = new Map(Object.entries({ separator: ";", regex: "(.*)", replacement: "$1" }));

/** Returns a rule's settings in the syntax of the configuration, without the action and without defaults. */
export const describeRule = (rule: RelabelStep["rule"]) =>
  Object.entries(rule)
    .filter(([name, value]) => name !== "action" && value !== defaults.get(name))
    .map(([name, value]) => `${name}: ${Array.isArray(value) ? `[${value.join(", ")}]` : value === "" ? '""' : value}`);
