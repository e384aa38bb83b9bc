import { useState } from "preact/hooks";
import type { RuleGroup } from "../../api/monitoring";
import { canChangeRules, deleteGroup } from "../../api/ruler";
import { Button } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Form } from "../../widgets/Form";

export function DeleteGroup({ group, onDeleted }: { group: RuleGroup; onDeleted: () => void }) {
  const [shown, setShown] = useState<RuleGroup>(); // a copy, so that a refresh cannot change what is confirmed
  if (!canChangeRules()) return null;
  const confirm = async (confirmed: RuleGroup) => {
    await deleteGroup(confirmed);
    setShown(undefined);
    onDeleted();
  };
  return (
    <>
      <Button class="quiet" icon="trash" title={`Delete ${group.name}`} onClick={() => setShown(group)} />
      {shown && (
        <Dialog title="Delete rule group" onClose={() => setShown(undefined)}>
          <Form action="Delete" isDangerous onSubmit={() => confirm(shown)}>
            <p>
              This deletes the group “<bdi>{shown.name}</bdi>” with its rules, and ends their alerts for all series.
            </p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
