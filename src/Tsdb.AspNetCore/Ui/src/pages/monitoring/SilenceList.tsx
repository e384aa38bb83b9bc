import { useState } from "preact/hooks";
import { canChangeRules } from "../../api/ruler";
import { endSilence, type Silence } from "../../api/silences";
import { utc } from "../../state/url";
import { second } from "../../text/duration";
import { formatTime } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Form } from "../../widgets/Form";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { State } from "./cells";
import { silenceMatcherText } from "./silences";

const silencesPerPage = 25;

const timeText = (time: string) => formatTime(Math.floor(Date.parse(time) / second) * second, utc.value);

const Matchers = ({ of }: { of: Silence }) => (
  <div class="chips">
    {of.matchers.map(silenceMatcherText).map((text) => (
      <bdi key={text} class="chip" dir="ltr">
        {text}
      </bdi>
    ))}
  </div>
);

/** Tells until when, by whom and why. */
export const SilenceNote = ({ silence: { status, startsAt, endsAt, createdBy, comment } }: { silence: Silence }) => (
  <p class="annotation">
    <span class="muted">
      Silenced {status.state === "pending" && `from ${timeText(startsAt)} `}until {timeText(endsAt)}
      {createdBy && " by "}
      <bdi>{createdBy}</bdi>
      {comment && ":"}
    </span>{" "}
    <bdi>{comment}</bdi>
  </p>
);

export function SilenceList({ silences, description, onEnded }: { silences: Silence[]; description: string; onEnded: () => void }) {
  const [ending, setEnding] = useState<Silence>();
  const end = async ({ id }: Silence) => {
    await endSilence(id);
    setEnding(undefined);
    onEnded();
  };
  const silenceCell = (silence: Silence) => (
    <>
      <Matchers of={silence} />
      <SilenceNote silence={silence} />
    </>
  );
  return (
    <>
      {silences.length > 0 && (
        <Card title="Silences" description={description}>
          <Paged name="silences" items={silences} size={silencesPerPage}>
            {(rows) => (
              <Table
                label="Active and pending silences"
                rows={rows}
                keyOf={({ id }) => id}
                columns={[
                  ["Silence", silenceCell, "main"],
                  ["State", ({ status }) => <State of={status.state} />, "number"],
                  ["Actions", (silence) => canChangeRules() && <Button onClick={() => setEnding(silence)}>End</Button>, "actions"],
                ]}
              />
            )}
          </Paged>
        </Card>
      )}
      {ending && (
        <Dialog title="End silence" onClose={() => setEnding(undefined)}>
          <Form action="End silence" onSubmit={() => end(ending)}>
            <Matchers of={ending} />
            <p>The alerts that only this silence mutes are announced if they still fire.</p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
