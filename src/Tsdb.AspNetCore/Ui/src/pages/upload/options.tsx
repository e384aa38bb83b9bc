import { useId } from "preact/hooks";
import type { TableReport } from "../../api/tables";
import { describeExtent } from "../../series/extent";
import { Button } from "../../widgets/Button";
import { Notice } from "../../widgets/Notice";
import { Select } from "../dashboards/editing/inputs";
import { formatOptions, inPageTerms, type Option, titleOf } from "./optionNames";

interface Options {
  values: Record<string, string>;
  onChange: (parameter: string, value: string) => void;
}

export function TextOption(props: Options & { label: string; parameter: string; placeholder?: string; suggestions?: string[] }) {
  const { label, parameter, placeholder, suggestions, values, onChange } = props;
  const id = useId();
  return (
    <label class="field">
      {label}
      <input
        type="text"
        spellcheck={false}
        autocapitalize="off"
        list={id}
        placeholder={placeholder}
        value={values[parameter] ?? ""}
        onInput={(event) => onChange(parameter, event.currentTarget.value)}
      />
      <datalist id={id}>
        {suggestions?.map((value) => (
          <option key={value} value={value} />
        ))}
      </datalist>
    </label>
  );
}

/** Every option of the file's format, including the answers to questions. */
export function FormatOptions({ inferred, values, onChange }: Options & { inferred: TableReport["options"] }) {
  const inputs = Object.entries(formatOptions).map(([parameter, { label, titles, suggest }]) => {
    const found = !values[parameter] && inferred[parameter];
    const automatic = found ? `Detected: ${titleOf(parameter, found)}` : "Automatic";
    return titles ? (
      <Select
        key={parameter}
        label={label}
        value={values[parameter]}
        options={[["", automatic], ...Object.entries(titles)]}
        onChange={(value = "") => onChange(parameter, value)}
      />
    ) : (
      <TextOption key={parameter} label={label} parameter={parameter} placeholder={automatic} suggestions={suggest?.()} values={values} onChange={onChange} />
    );
  });

  // A zone that the table remembers moves every row, although the user has not chosen it.
  const shown: Record<string, string | undefined> = { ...values, timezone: values.timezone || inferred.timezone };
  const titles = Object.keys(formatOptions).map((parameter) => titleOf(parameter, shown[parameter] ?? ""));
  return (
    <details>
      <summary>
        File format <span class="muted">{titles.filter(Boolean).join(" · ")}</span>
      </summary>
      <div class="options">{inputs}</div>
    </details>
  );
}

/** No answer is preselected: a wrong one would store wrong data without an error. */
export const Questions = ({ report: { questions, suggestions = [] }, onChange }: Options & { report: TableReport }) =>
  questions.map(({ parameter, message, choices }) => {
    const option: Option | undefined = formatOptions[parameter];
    const [title, place] = parameter === "measurement" ? ["Table", "Table"] : ["Columns", "Import as"];
    const answers = parameter === "timezone" ? [...new Set([Intl.DateTimeFormat().resolvedOptions().timeZone, ...choices])] : choices;
    return (
      <Notice key={message} kind="warning" title={`${option?.label ?? title}?`}>
        <bdi>{inPageTerms(message)}</bdi>
        {suggestions
          .filter(({ options }) => parameter in options && /^(date_order|time_format)$/.test(parameter))
          .map(({ options, ...rows }) => (
            <p key={options[parameter]}>
              {titleOf(parameter, options[parameter])}: {describeExtent(rows, true)}
            </p>
          ))}
        <div class="row wrapping answers">
          {answers.map((answer) => (
            <Button key={answer} onClick={() => onChange(parameter, answer)}>
              {option ? titleOf(parameter, answer) : answer.replaceAll(":", " as ")}
            </Button>
          ))}
          {!option?.titles && `${answers.length ? "Or set" : "Set"} it under ${option ? "File format" : place}.`}
        </div>
      </Notice>
    );
  });
