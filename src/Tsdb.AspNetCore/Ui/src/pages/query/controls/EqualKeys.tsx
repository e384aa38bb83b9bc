import { useState } from "preact/hooks";
import { isAdmin } from "../../../api/status";
import { readTableRule, saveTableRule, type TableRule } from "../../../api/tables";
import { pluralize } from "../../../text/numbers";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { useRequest } from "../../../widgets/hooks";
import { Notice } from "../../../widgets/Notice";
import { Select } from "../../dashboards/editing/inputs";
import type { Source } from "../model/openMeasurement";

const titles: [rule: string, title: string][] = [
  ["default", "The default of each interface"],
  ["overwrite", "Overwrite: it is a correction"],
  ["reject", "Reject: a tag is missing"],
  ["keep", "Keep both: it is another event"],
];

/** A table's rule for rows with equal tags and time, and the posts that lacked one. It shows nothing to a token that may not read the rule. */
export function EqualKeys({ table }: { table: Source }) {
  const [isChoosing, setChoosing] = useState(false);
  const { data, reload } = useRequest((signal) => readTableRule(table.database, table.measurement, signal), []);
  if (!data) return null;
  const { refused, kept } = data.conflicts;
  const close = () => {
    setChoosing(false);
    reload();
  };
  return (
    <>
      <div class="row tight">
        <p class="muted grow">Equal tags and time: {data.rule}</p>
        {isAdmin() && <Button class="quiet" icon="edit" title={`Choose the rule of ${table.measurement}`} onClick={() => setChoosing(true)} />}
      </div>
      {refused > 0 && <Notice kind="warning">Refused {pluralize(refused, "post")} with the tags and time of a stored row.</Notice>}
      {kept > 0 && <Notice kind="warning">Kept {pluralize(kept, "post")} beside a row with the same tags and time.</Notice>}
      {isChoosing && <ChooseRule table={table} present={data} onClose={close} />}
    </>
  );
}

function ChooseRule({ table, present, onClose }: { table: Source; present: TableRule; onClose: () => void }) {
  const [rule, setRule] = useState(present.rule);
  const save = async () => {
    await saveTableRule(table.database, table.measurement, rule);
    onClose();
  };
  return (
    <Dialog title={`Rule of ${table.measurement}`} onClose={onClose}>
      <Form action="Save" onSubmit={save}>
        <Select label="A different row with the same tags and time" value={rule} options={titles} onChange={(value = "default") => setRule(value)} />
        {present.conflicts.lastRefusal && (
          <p>
            The last refused post: <bdi>{present.conflicts.lastRefusal}</bdi>.
          </p>
        )}
        <p class="muted">The rule applies to lines, records, files, posts and MQTT messages that state no rule. Stored rows do not change.</p>
      </Form>
    </Dialog>
  );
}
