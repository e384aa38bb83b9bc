import { type DroppedTarget, readRelabelSteps } from "../../api/monitoring";
import { matcherText, quote } from "../../promql/labels";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { LabelChips } from "./cells";
import { labelMapText } from "./listing";
import { describeRule, type LabelChange, traceRelabeling } from "./targets";

export function Relabeling({ target }: { target: DroppedTarget }) {
  const { data, error } = useRequest((signal) => readRelabelSteps(target, signal), [labelMapText(target.discoveredLabels)], retryUntilSuccess);
  return (
    <div class="stack relabeling">
      <h3>Discovered labels</h3>
      <LabelChips labels={target.discoveredLabels} />
      <h3>Relabeling steps</h3>
      <ErrorNotice error={error} />
      {data?.steps.length === 0 && <p class="muted">This job has no relabel_configs.</p>}
      {!!data?.steps.length && (
        <ol class="steps">
          {traceRelabeling(target.discoveredLabels, data.steps).map(({ number, rule, isDrop, changes }) => (
            <li key={number}>
              <div class="chips">
                <strong>{rule.action}</strong>
                {describeRule(rule).map((setting) => (
                  <code key={setting}>{setting}</code>
                ))}
              </div>
              {changes.map((change) => (
                <Change key={change.name} {...change} />
              ))}
              {isDrop ? <p class="failure">Dropped the target.</p> : !changes.length && <p class="muted">No change.</p>}
            </li>
          ))}
        </ol>
      )}
    </div>
  );
}

const Change = ({ kind, name, before, after }: LabelChange) => (
  <p>
    <span class={`state state-${kind}`}>{kind}</span> <code>{matcherText(name, "=", after || before)}</code>
    {kind === "changed" && (
      <span class="muted">
        , was <code>{quote(before)}</code>
      </span>
    )}
  </p>
);
