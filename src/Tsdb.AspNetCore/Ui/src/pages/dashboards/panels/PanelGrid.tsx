import { useMemo, useState } from "preact/hooks";
import type { Panel } from "../../../api/dashboards";
import { heightOf, moved, visiblePanels, widthOf, withNewKey } from "../../../dashboards/layout";
import type { Scope } from "../../../dashboards/loading";
import { type Copy, copiesOf, maxCopies, originalOf } from "../../../dashboards/repeats";
import { interpolateText } from "../../../dashboards/variables";
import { toggled } from "../../../state/preferences";
import { Button } from "../../../widgets/Button";
import { Notice } from "../../../widgets/Notice";
import { MoveHandle, ResizeHandle } from "../editing/handles";
import { PanelDialog } from "../editing/PanelDialog";
import { PanelMenu } from "../editing/PanelMenu";
import { PanelCard } from "./PanelCard";

interface Props {
  panels: Panel[];
  scope: Scope;
  /** True while the scope is not that of the selected variables. */
  isOutdated: boolean;
  /** True during a save, which would not include further edits. */
  isLocked?: boolean;
  /** Defined while the dashboard is being edited. */
  onChange?: (panels: Panel[]) => void;
}

export function PanelGrid({ panels, scope, isOutdated, isLocked, onChange }: Props) {
  const [switched, setSwitched] = useState<unknown[]>([]);
  const [edited, setEdited] = useState<number>();
  const isCollapsed = ({ panel, key }: Copy) => Boolean(panel.collapsed) !== switched.includes(key);

  // Editing shows each panel once.
  const copies = useMemo(() => {
    const all = onChange ? panels.map((panel) => originalOf(panel, scope.bindings)) : copiesOf(panels, scope.bindings);
    return all.map((copy) => ({ ...copy, type: copy.panel.type, scope: copy.bindings === scope.bindings ? scope : { ...scope, bindings: copy.bindings } }));
  }, [panels, scope, !onChange]);

  const cell = (copy: (typeof copies)[number]) => {
    const { panel, key, scope } = copy;
    const index = panels.indexOf(panel);
    const name = panel.title || "untitled panel";
    const move = (to: number) => to >= 0 && to < panels.length && onChange?.(moved(panels, index, to));
    const tools = onChange && (
      <>
        <MoveHandle name={name} index={index} onMove={move} />
        <PanelMenu
          name={name}
          onEdit={() => setEdited(index)}
          onMove={(by) => move(index + by)}
          onDuplicate={() => onChange(panels.toSpliced(index + 1, 0, withNewKey(panel)))}
          onRemove={() => onChange(panels.toSpliced(index, 1))}
        />
      </>
    );
    if (panel.type === "section")
      return (
        <div key={key} class="cell section row tight" data-index={index}>
          <h3 class="grow">
            <Button
              class="quiet"
              icon={isCollapsed(copy) ? "right" : "down"}
              aria-expanded={!isCollapsed(copy)}
              onClick={() => setSwitched(toggled(switched, key))}
            >
              <bdi>{interpolateText(panel.title, scope.bindings) || "Section"}</bdi>
            </Button>
          </h3>
          {tools}
        </div>
      );
    return (
      <div key={key} class={`cell ${panel.type}-cell`} data-index={index} style={{ "--width": widthOf(panel), "--height": heightOf(panel) }}>
        <PanelCard panel={panel} scope={scope} tools={tools} />
        {onChange && <ResizeHandle name={name} panel={panel} onResize={(size) => onChange(panels.with(index, { ...panel, ...size }))} />}
      </div>
    );
  };
  return (
    <>
      {[...new Set(copies.filter(({ isCut }) => isCut).map(({ panel }) => panel.repeat))].map((name) => (
        <Notice key={name} kind="warning">
          Panels are repeated for only the first {maxCopies} values of {name}. Select fewer.
        </Notice>
      ))}
      <div class={isOutdated ? "panels outdated" : "panels"} inert={isLocked}>
        {visiblePanels(copies, isCollapsed).map(cell)}
      </div>
      {onChange && edited !== undefined && (
        <PanelDialog panel={panels[edited]} scope={scope} onApply={(panel) => onChange(panels.with(edited, panel))} onClose={() => setEdited(undefined)} />
      )}
    </>
  );
}
