import type { SyntaxNode } from "@lezer/common";
import { isSameUnit, plain, type Unit } from "../text/numbers";
import { parse, readSelector, selectorsOf, textOf } from "./selectors";

const perSecond = /^(rate|irate|deriv)$/;
const ofObservations = /^histogram_(quantile|avg|stddev)$/;
const keepingUnit = /^((sum|avg|min|max|quantile|stddev|last|first)(_over_time)?|(top|bottom|limit)k|increase|i?delta|abs|round|(clamp|sort|label_).*)$/;

/** Infers the unit from a metric name. For a histogram, this is the unit of its bucket bounds. */
export function unitOfName(name = ""): Unit {
  const isInstant = /_(time|timestamp)_seconds$/.test(name);
  const of = /_(bytes|seconds|ratio)(_total|_sum|_bucket)?$/.exec(name)?.[1] as Unit["of"] | undefined;
  return of && !isInstant ? { of } : plain;
}

/** Bucket values are counts, regardless of the histogram's unit. */
export const unitOfValues = (name = "") => (name.endsWith("_bucket") ? plain : unitOfName(name));

/** The unit of a query's values, inferred from metric names; none after arithmetic that changes it. */
export const unitOfQuery = (query: string) => unitOf(query, parse(query).topNode.getChild("Expr"), false) ?? plain;

function unitOf(query: string, node: SyntaxNode | null | undefined, wantsBounds: boolean): Unit | undefined {
  if (!node) return undefined;
  if (node.name === "BinaryExpr") return unitOfOperation(query, node, wantsBounds);
  if (node.name === "VectorSelector") {
    const { name } = readSelector(query, node);
    return wantsBounds ? unitOfName(name) : unitOfValues(name);
  }
  const body = node.getChild("FunctionCallBody");
  if (!body) return unitOf(query, node.getChild("Expr"), wantsBounds);

  const called = textOf(query, node.firstChild).toLowerCase();
  const argument = body.getChildren("Expr").find((child) => !child.name.endsWith("Literal"));
  const inner = unitOf(query, argument, wantsBounds || ofObservations.test(called));
  if (!inner || keepingUnit.test(called)) return inner;
  if (ofObservations.test(called)) return { of: inner.of };
  if (!perSecond.test(called) || inner.perSecond) return undefined;

  // Seconds per second cancel out: half a core is 0.5.
  return inner.of === "seconds" && !wantsBounds ? plain : { of: inner.of, perSecond: true };
}

function unitOfOperation(query: string, node: SyntaxNode, wantsBounds: boolean): Unit | undefined {
  const operands = node.getChildren("Expr");
  const [left, right] = operands.map((operand) => unitOf(query, operand, wantsBounds));
  const operator = textOf(query, node.firstChild?.nextSibling ?? null).toLowerCase();
  if (node.getChild("BoolModifier")) return undefined;
  if (/^(and|unless|[<>]=?|[=!]=)$/.test(operator)) return left;
  if (/^([+-]|or)$/.test(operator)) {
    if (operands[1]?.name.endsWith("Literal")) return left;
    return left && right && isSameUnit(left, right) ? left : undefined;
  }

  // The sum of a histogram or summary, divided by its count, is a mean observation.
  const [sum, count] = operands.map((operand) => selectorsOf(textOf(query, operand)).map(({ name }) => name));
  return operator === "/" && sum.length === 1 && count?.length === 1 && sum[0]?.replace(/_sum$/, "_count") === count[0] && sum[0] !== count[0]
    ? unitOfName(sum[0])
    : undefined;
}
