import { useState } from "preact/hooks";
import type { RuleGroup } from "../../api/monitoring";
import { canChangeRules, deleteGroup } from "../../api/ruler";
import { Button } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Form } from "../../widgets/Form";

export function DeleteGroup({ group, onDeleted }: { group: RuleGroup; onDeleted: () => void }) {
  const [isOpen, setOpen] = useState(false);
  if (!canChangeRules()) return null;
  const confirm = async () => {
    await deleteGroup(group);
    setOpen(false);
    onDeleted();
  };
  return (
    <>
      <Button class="quiet" icon="trash" title={`Delete ${group.name}`} onClick={() => setOpen(true)} />
      {isOpen && (
        <Dialog title="Delete rule group" onClose={() => setOpen(false)}>
          <Form action="Delete" isDangerous onSubmit={confirm}>
            <p>
              This deletes the group “<bdi>{group.name}</bdi>” with its rules, and ends their alerts for all series.
            </p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
