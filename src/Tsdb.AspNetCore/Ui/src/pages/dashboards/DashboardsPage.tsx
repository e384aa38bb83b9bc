import { useLayoutEffect, useState } from "preact/hooks";
import { readDashboard, type SavedDashboard } from "../../api/dashboards";
import { withKeys } from "../../dashboards/layout";
import { replaceView, view } from "../../state/url";
import { Link } from "../../widgets/Button";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { draftOf, unsavedDrafts } from "./editing/useDraft";
import { listView, viewOf } from "./navigation";

export const DashboardsPage = () => <Loader key={view.value.tab} id={view.value.tab} />;

/** Requests the page's code and the dashboard concurrently, and before the first paint, because every panel waits for both. */
function Loader({ id }: { id: string }) {
  const [views, setViews] = useState<typeof import("./views")>();
  const [saved, setSaved] = useState<SavedDashboard>();
  const [error, setError] = useState<Error>();
  useLayoutEffect(() => {
    const request = new AbortController();
    const hasRange = new URLSearchParams(location.search).has("range");
    const show = (loaded: SavedDashboard) => {
      const { range, end, live } = viewOf(id, loaded.dashboard);
      if (!hasRange) replaceView({ range, end: view.peek().end ?? end, live: view.peek().live ?? live });
      setSaved({ ...loaded, dashboard: withKeys(loaded.dashboard) });
    };

    // A draft stays in reach even if its dashboard has been deleted.
    const fail = (thrown: Error) => (draftOf(id) ? setSaved(draftOf(id)?.base) : setError(thrown));
    if (id) readDashboard(id, request.signal).then(show, fail);
    import("./views").then(setViews, setError);
    return () => request.abort();
  }, []);
  if (error)
    return (
      <>
        <ErrorNotice error={error} />
        {id && <Link to={listView}>All dashboards</Link>}
      </>
    );
  if (!views) return null;
  if (id) return saved && <views.DashboardView saved={saved} onSaved={setSaved} />;
  return (
    <>
      {unsavedDrafts().map(({ base, dashboard }) => (
        <Notice key={base.id} kind="warning" title="Unsaved changes">
          <Link to={viewOf(base.id, dashboard)}>
            Continue editing <bdi>{dashboard.title}</bdi>
          </Link>
        </Notice>
      ))}
      <views.DashboardList />
    </>
  );
}
