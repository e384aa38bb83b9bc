import { isPhone } from "../../../state/preferences";
import { replaceView, urlOf, view } from "../../../state/url";
import { displays } from "../../../state/view";
import { Button, CopyButton, Link } from "../../../widgets/Button";
import { Field, Form } from "../../../widgets/Form";
import { Menu } from "../../../widgets/Menu";
import { CreateAlert } from "../../alerting/CreateAlert";
import { AddToDashboard } from "../../dashboards/AddToDashboard";
import { chartOf, type Result } from "../model/evaluate";
import { exemplars } from "../model/exemplars";
import { asLines, distribution } from "../model/presentation";
import { result } from "../model/runner";
import { ExportMenu } from "./ExportMenu";

const titles = { chart: "Graph", table: "Table", explain: "Explain" };
const switches = [
  ["zero", "Start at 0"],
  ["log", "Log scale"],
  ["stack", "Stacked"],
] as const;

const sourceOf = (shown: Result) => ({
  charts: shown.targets.map(({ query }) => chartOf(query, shown)),
  range: shown.range,
  end: shown.end,
  step: shown.requested.step,
});

export function Toolbar() {
  const { display, end, db } = view.value;
  const hasAxis = display === "chart" && !distribution.value;
  const link = () => urlOf({ end: end ?? result.value?.requested.end ?? Date.now(), db: db || (result.value?.db ?? ""), live: undefined });
  return (
    <div class="toolbar row tight wrapping">
      <nav class="tabs" aria-label="Views">
        {displays.map((to) => (
          <Link key={to} to={{ display: to }} isCurrent={to === display}>
            {titles[to]}
          </Link>
        ))}
      </nav>
      <span class="grow" />
      {!isPhone.value && <Switches />}
      {(isPhone.value ? display !== "explain" : hasAxis) && (
        <Menu class="quiet" icon="sliders" title={isPhone.value ? "Options" : "Y-axis range"}>
          {(close) => (
            <>
              {isPhone.value && (
                <div class="row tight wrapping">
                  <Switches />
                </div>
              )}
              {hasAxis && <Limits onDone={close} />}
            </>
          )}
        </Menu>
      )}
      <ExportMenu />
      <AddToDashboard />
      <CreateAlert class="quiet" title="Create alert" chart={result.value && sourceOf(result.value)} />
      <CopyButton label="Copy link" text={link} />
    </div>
  );
}

function Switches() {
  const { display, steps, noexemplars } = view.value;
  const isHeatmap = distribution.value !== undefined;
  if (display === "explain" || (!result.value?.lines.length && result.value?.responses.every((response) => response.isStatement))) return null;
  if (display === "table")
    return (
      <Button class="quiet" aria-pressed={steps} onClick={() => replaceView({ steps: !steps })}>
        All steps
      </Button>
    );
  return (
    <>
      {result.value?.distributions.length ? (
        <>
          <Button class="quiet" aria-pressed={isHeatmap} onClick={() => replaceView({ heat: "" })}>
            Heatmap
          </Button>
          <Button class="quiet" aria-pressed={!isHeatmap} onClick={() => replaceView({ heat: asLines })}>
            Lines
          </Button>
        </>
      ) : null}
      {(noexemplars || exemplars.value.length > 0) && (
        <Button class="quiet" aria-pressed={!noexemplars} onClick={() => replaceView({ noexemplars: !noexemplars })}>
          Exemplars
        </Button>
      )}
      {!isHeatmap &&
        switches.map(([name, title]) => (
          <Button key={name} class="quiet" aria-pressed={view.value[name]} onClick={() => replaceView({ [name]: !view.value[name] })}>
            {title}
          </Button>
        ))}
    </>
  );
}

function Limits({ onDone }: { onDone: () => void }) {
  const apply = ({ min, max }: Record<string, string>) => {
    if (!(Number(min || -Infinity) < Number(max || Infinity))) throw new Error("Enter numbers without units. Max must be greater than Min.");
    replaceView({ min, max });
    onDone();
  };
  return (
    <Form action="Apply" onSubmit={apply}>
      <Field label="Max" name="max" placeholder="auto" defaultValue={view.value.max} />
      <Field label="Min" name="min" placeholder="auto" defaultValue={view.value.min} />
    </Form>
  );
}
