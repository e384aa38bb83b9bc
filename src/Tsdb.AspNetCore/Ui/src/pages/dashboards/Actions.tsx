import { useState } from "preact/hooks";
import { createDashboard, type Dashboard, deleteDashboard, type SavedDashboard } from "../../api/dashboards";
import { navigate, urlOf, view } from "../../state/url";
import { Button, copy } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { Menu } from "../../widgets/Menu";
import { saveFile } from "../../widgets/saveFile";
import { canEdit, listView } from "./navigation";

interface Props {
  saved: SavedDashboard;
  /** As shown, with any unsaved changes. */
  dashboard: Dashboard;
  /** Called when the unsaved changes are no longer needed: they are in a copy, or the dashboard is deleted. */
  onDraftObsolete: () => void;
}

export function Actions({ saved, dashboard, onDraftObsolete }: Props) {
  const [dialog, setDialog] = useState<"copy" | "delete">();
  const close = () => setDialog(undefined);
  const download = () => saveFile(`${saved.id.replace(/^.*?:/, "")}.json`, new Blob([JSON.stringify(dashboard, null, 2), "\n"]));
  const saveCopy = async ({ title }: Record<string, string>) => {
    const { id } = await createDashboard({ ...dashboard, title });
    onDraftObsolete();
    navigate({ tab: id });
    close();
  };
  const remove = async () => {
    await deleteDashboard(saved);
    onDraftObsolete();
    navigate(listView);
  };
  return (
    <>
      <Menu class="quiet" icon="more" title="Dashboard actions">
        {() => (
          <>
            <Button class="item" onClick={() => copy(urlOf({ end: view.value.end ?? Date.now(), live: undefined }))}>
              Copy link
            </Button>
            <Button class="item" onClick={download}>
              Export JSON
            </Button>
            {canEdit() && (
              <Button class="item" onClick={() => setDialog("copy")}>
                Save a copy
              </Button>
            )}
            {canEdit() && saved.version && (
              <Button class="item" onClick={() => setDialog("delete")}>
                Delete
              </Button>
            )}
          </>
        )}
      </Menu>
      {dialog === "copy" && (
        <Dialog title="Save a copy" onClose={close}>
          <Form action="Save copy" onSubmit={saveCopy}>
            <Field label="Title" name="title" required defaultValue={`${dashboard.title} (copy)`} />
          </Form>
        </Dialog>
      )}
      {dialog === "delete" && (
        <Dialog title="Delete dashboard" onClose={close}>
          <Form action="Delete dashboard" isDangerous onSubmit={remove}>
            <p>
              <bdi>{saved.dashboard.title}</bdi> will be deleted for all users. Its metrics are kept.
            </p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
