import type { TableReport } from "../../api/tables";
import { describeExtent, type Extent } from "../../series/extent";
import { utc } from "../../state/url";
import { formatCount, pluralize } from "../../text/numbers";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";
import { inPageTerms } from "./optionNames";

export const describeRows = (rows: Extent) => describeExtent(rows, utc.value);

export const ImportError = ({ error }: { error?: Error }) => <ErrorNotice error={error && new Error(inPageTerms(error.message))} />;

/** The notes and the rejected rows of a preview or an import. */
export const Findings = ({ report: { notes, rejectedRows, errors }, verb }: { report: TableReport; verb?: string }) => (
  <>
    {notes.map((note) => (
      <Notice key={note} kind="warning" title="Note">
        <bdi>{inPageTerms(note)}</bdi>
      </Notice>
    ))}
    {rejectedRows > 0 && (
      <>
        <Notice kind="warning" title={[pluralize(rejectedRows, "row"), verb, "rejected."].join(" ")}>
          {errors.length < rejectedRows && `The first ${formatCount(errors.length)} are listed.`}
        </Notice>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
        <div class="rejected" tabIndex={0}>
          <Table
            label="Rejected rows"
            rows={errors}
            keyOf={(error) => errors.indexOf(error)}
            columns={[
              ["Line", ({ line }) => formatCount(line), "number"],
              ["Reason", ({ reason }) => <bdi>{inPageTerms(reason)}</bdi>, "main"],
              ["Row", ({ text }) => <code>{text}</code>, "main"],
            ]}
          />
        </div>
      </>
    )}
  </>
);
