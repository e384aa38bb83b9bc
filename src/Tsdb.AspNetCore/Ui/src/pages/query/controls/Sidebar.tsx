import { signal } from "@preact/signals";
import { builtInDatabase, listDatabases } from "../../../api/influx";
import { isInfluxQL } from "../../../influxql/statements";
import { view } from "../../../state/url";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { MetricList } from "./MetricList";

/** On a narrow screen the sidebar is a dialog. */
export const sidebarIsOpen = signal(false);

/** Until the user chooses, the language of the queries does. Without a query, it is Databases if the user has one. */
const chosen = signal<"Metrics" | "Databases" | undefined>(undefined);

export function closeSidebar() {
  sidebarIsOpen.value = false;
}

export function Sidebar() {
  const { sql, queries } = view.value;
  const isBlank = !sql && !queries.some(Boolean);
  const { data: databases } = useRequest(async (signal) => (isBlank ? listDatabases(signal) : undefined), [isBlank]);
  const showsTables = isBlank ? databases?.some((name) => name !== builtInDatabase) : sql || queries.some(isInfluxQL);
  const shown = chosen.value ?? (showsTables ? "Databases" : "Metrics");
  const tab = (name: typeof shown) => {
    const choose = () => {
      chosen.value = name;
    };
    return (
      <Button class="quiet grow" aria-pressed={shown === name} onClick={choose}>
        {name}
      </Button>
    );
  };
  return (
    <section class="metrics" aria-label={shown} onKeyDown={moveFocus}>
      <div class="row tight lists">
        {tab("Metrics")}
        {tab("Databases")}
      </div>
      {shown === "Metrics" ? <MetricList onOpen={closeSidebar} /> : <Databases />}
    </section>
  );
}

/** Its code loads lazily. */
function Databases() {
  const { data, error } = useRequest(() => import("./SchemaBrowser"), []);
  return data ? <data.SchemaBrowser onOpen={closeSidebar} /> : <p class="muted">{error?.message}</p>;
}

/** The lists are navigated with the arrow keys. */
function moveFocus(event: KeyboardEvent) {
  const direction = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!direction) return;
  event.preventDefault();
  const stops = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>("input, button")];
  stops[stops.indexOf(event.target as HTMLElement) + direction]?.focus();
}
