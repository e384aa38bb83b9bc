import { humanizeDuration } from "../text/duration";
import type { Condition, Subject } from "./condition";

type Named = Pick<Subject, "title" | "unit">;

const maxTitleInName = 200;

export function summaryOf({ title, unit }: Named, { kind, threshold, duration }: Condition): string {
  if (kind === "silent") return `${title} has been silent for ${humanizeDuration(duration)}`;
  return `${title} is ${kind} ${threshold}${unit ? ` ${unit}` : ""}`;
}

/** It has no threshold, so that a change of that keeps the alert and its silences. */
export const defaultNameOf = ({ title }: Named, kind: Condition["kind"]) =>
  `${title.slice(0, maxTitleInName)} is ${{ above: "too high", below: "too low", silent: "silent" }[kind]}`;

/** The condition as a sentence. */
export function describe(subject: Named, condition: Condition): string {
  const wait = condition.kind !== "silent" && condition.duration ? ` for ${humanizeDuration(condition.duration)}` : "";
  return `Fires when ${summaryOf(subject, condition)}${wait}.`;
}

/** An annotation is a template, in which braces must stay text. */
export const asTemplate = (text: string) => text.replace(/\{{2,}/g, '{{ "$&" }}');
