import { useMemo, useState } from "preact/hooks";
import { type ActiveTarget, type DroppedTarget, readTargets } from "../../api/monitoring";
import { toggled } from "../../state/preferences";
import { formatCount, pluralize } from "../../text/numbers";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { usePolled } from "../../widgets/usePolled";
import { Ago, durationOf, LabelChips, LastError, State } from "./cells";
import { ListPage } from "./ListPage";
import { isWebUrl, refreshInterval } from "./listing";
import { Relabeling } from "./Relabeling";
import { filterJobs, groupByJob, type Job, type TargetEntry } from "./targets";

const jobsPerPage = 20;
const targetsPerPage = 20;

export function TargetsPage() {
  const { data: response, notice } = usePolled(readTargets, ({ data }) => refreshInterval(data.activeTargets.length + data.droppedTargets.length));
  const jobs = useMemo(() => (response ? groupByJob(response.data) : []), [response]);
  if (!response) return notice;
  const { activeTargets } = response.data;
  const tabOf = (state: string, title: string) => ({ state, title, count: activeTargets.filter(({ health }) => health === state).length });
  const tabs = [
    { state: "", title: "All", count: activeTargets.length },
    tabOf("up", "Up"),
    tabOf("down", "Down"),
    tabOf("unknown", "Unknown"),
    { state: "dropped", title: "Dropped", count: jobs.reduce((sum, job) => sum + job.droppedTotal, 0) },
  ];
  return (
    <ListPage name="targets" notice={notice} warnings={response.warnings} isConfigured={jobs.length > 0} tabs={tabs}>
      {(state, search) => {
        const found = filterJobs(jobs, state, search);
        return (
          found.length > 0 && (
            <Paged name="jobs" items={found} size={jobsPerPage}>
              {(page) => page.map((job) => <JobCard key={job.name} job={job} startsWithDropped={state === "dropped"} />)}
            </Paged>
          )
        );
      }}
    </ListPage>
  );
}

function JobCard({ job, startsWithDropped }: { job: Job; startsWithDropped: boolean }) {
  const [showsDropped, setShowsDropped] = useState(startsWithDropped);
  const [expanded, setExpanded] = useState<string[]>([]);
  const detailsOf = ({ key, target }: TargetEntry<DroppedTarget>) => expanded.includes(key) && <Relabeling target={target} />;
  const toggleCell = ({ key }: TargetEntry<DroppedTarget>) => (
    <Toggle text="Relabeling" isOpen={expanded.includes(key)} onClick={() => setExpanded(toggled(expanded, key))} />
  );
  const summary = (
    <span class={job.up < job.total || job.errors.length ? "failure" : "muted"}>
      {formatCount(job.up)} of {formatCount(job.total)} up
    </span>
  );
  return (
    <Card title={job.name} actions={summary}>
      {job.errors.map((text) => (
        <Notice key={text} kind="error" title="Discovery failed">
          <bdi>{text}</bdi>
        </Notice>
      ))}
      <Paged name="targets" items={job.active} size={targetsPerPage}>
        {(rows) => (
          <Table
            label="Active targets"
            rows={rows}
            keyOf={(row) => row.key}
            detailsOf={detailsOf}
            columns={[
              ["Endpoint", ({ target }) => <Endpoint target={target} />, "main"],
              ["Health", ({ state }) => <State of={state} />, "number"],
              ["Last scrape", ({ target }) => <Ago time={target.lastScrape} />, "number"],
              ["Duration", ({ target }) => durationOf(target.lastScrape, target.lastScrapeDuration), "number"],
              ["Actions", toggleCell, "actions"],
            ]}
          />
        )}
      </Paged>
      {job.dropped.length > 0 && (
        <div class="row wrapping">
          <Toggle text={pluralize(job.dropped.length, "dropped target")} isOpen={showsDropped} onClick={() => setShowsDropped(!showsDropped)} />
          {job.isDroppedListCut && <span class="muted">{formatCount(job.droppedTotal)} in total; keep_dropped_targets limits the list.</span>}
        </div>
      )}
      <Paged name="dropped targets" items={showsDropped ? job.dropped : []} size={targetsPerPage}>
        {(rows) => (
          <Table
            label="Dropped targets"
            rows={rows}
            keyOf={(row) => row.key}
            detailsOf={detailsOf}
            columns={[
              ["Address", ({ target }) => <bdi>{target.discoveredLabels.__address__ || "–"}</bdi>, "main"],
              ["Actions", toggleCell, "actions"],
            ]}
          />
        )}
      </Paged>
    </Card>
  );
}

const Toggle = ({ text, isOpen, onClick }: { text: string; isOpen: boolean; onClick: () => void }) => (
  <Button class="quiet" icon={isOpen ? "down" : "right"} aria-expanded={isOpen} onClick={onClick}>
    {text}
  </Button>
);

const Endpoint = ({ target }: { target: ActiveTarget }) => (
  <>
    <p>
      {isWebUrl(target.globalUrl) ? (
        <a href={target.globalUrl} rel="noreferrer">
          <code>{target.scrapeUrl}</code>
        </a>
      ) : (
        <code>{target.scrapeUrl}</code>
      )}
    </p>
    <LabelChips labels={target.labels} />
    <LastError text={target.lastError} />
  </>
);
