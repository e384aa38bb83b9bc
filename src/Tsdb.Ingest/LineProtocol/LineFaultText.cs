using System.Diagnostics;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The client-facing message for each <see cref="LineFault"/>.</summary>
internal static class LineFaultText
{
    private const string SaveAsUtf8 = "which some programs call Unicode: save it as UTF-8";
    private const string Form = "not line protocol; expected lines such as measurement,tag=text field=1.5 1700000000000000000";

    /// <summary>Formats the reason. Limit errors include the limit and the name of its setting.</summary>
    public static string Reason(LineFault fault, LineProtocolOptions options) => fault switch
    {
        LineFault.BadMeasurement => "a measurement name must not be empty, start with a comma, or contain control characters",
        LineFault.BadTagKey => "a tag key must not be empty or contain control characters",
        LineFault.MissingTagKey => "expected a tag key after the comma",
        LineFault.MissingTagEquals => "a tag key must be followed by '='; commas, spaces and '=' in it must be escaped with a backslash",
        LineFault.BadTagValue => "a tag value must be followed by a comma or a space; commas, spaces and '=' in it must be escaped with a backslash",
        LineFault.DuplicateTag => "duplicate tag key",
        LineFault.InvalidUtf8 => "the text is not valid UTF-8",
        LineFault.MissingFields => "missing fields: expected a space and a field after the measurement and tags",
        LineFault.BadFieldKey => "a field key must not be empty or contain control characters",
        LineFault.MissingFieldEquals => "a field key must be followed by '='; commas, spaces and '=' in it must be escaped with a backslash",
        LineFault.UnknownValueType => "a field value must be a number, a boolean, or a string in double quotes",
        LineFault.BadFloat => "the field value is not a number",
        LineFault.BadInteger => "the field value has the suffix 'i' but is not an integer",
        LineFault.BadUnsigned => "the field value has the suffix 'u' but is not an unsigned integer",
        LineFault.BadBoolean => "the field value is not one of t, T, true, True, TRUE, f, F, false, False, FALSE",
        LineFault.NumberOutOfRange => "the field value does not fit in 64 bits",
        LineFault.UnterminatedString => "a string has no closing quote",
        LineFault.JunkAfterField => "expected a comma, a space or the end of the line after the closing quote",
        LineFault.BadTimestamp => "the timestamp is not an integer",
        LineFault.TimestampOutOfRange => $"the timestamp, in nanoseconds, must be from {Timestamps.EarliestNs} to {Timestamps.LatestNs}",
        LineFault.JunkAfterTimestamp => "unexpected text after the timestamp",
        LineFault.LineTooLong => $"the line is longer than the limit of {options.MaxLineBytes} bytes (setting {nameof(options.MaxLineBytes)})",
        LineFault.TooManyLabels => $"the series has more labels than the limit of {options.MaxLabels} (setting {nameof(options.MaxLabels)})",
        LineFault.LabelNameTooLong =>
            $"a label name is longer than the limit of {options.MaxLabelNameBytes} bytes (setting {nameof(options.MaxLabelNameBytes)})",
        LineFault.LabelValueTooLong =>
            $"a label value is longer than the limit of {options.MaxLabelValueBytes} bytes (setting {nameof(options.MaxLabelValueBytes)})",
        LineFault.ReservedName => "__name__ is reserved for the metric name; it is allowed only as a tag whose value equals the measurement",
        LineFault.ReservedTag => $"the tag keys {SchemaNames.FieldLabel} and {SchemaNames.PolicyLabel} are reserved",
        LineFault.TagHoldsDatabaseTag => "this measurement stores its tag db as the label exported_db, so no other tag can have that name",
        LineFault.StringTooLong => $"a string is longer than the limit of {options.MaxStringBytes} bytes (setting {nameof(options.MaxStringBytes)})",
        LineFault.TagNamesDatabase => "the tag db names another database: write to that database, or rename the tag",
        LineFault.NoDefaultPolicy => "retention policy not found: the database has no default policy, and the request names none",
        LineFault.TooManyPolicies => $"a request may declare at most {LineContext.MaxNames} retention policies",
        LineFault.BeyondRetention => "the sample is older than the retention period",
        LineFault.Gzip => "the body is compressed; send it with the header Content-Encoding: gzip",
        LineFault.Utf16 => $"the text is UTF-16, {SaveAsUtf8}",
        LineFault.Utf16LittleEndian => $"the text is UTF-16 LE, {SaveAsUtf8}",
        LineFault.Utf16BigEndian => $"the text is UTF-16 BE, {SaveAsUtf8}",
        LineFault.Json => $"the body looks like JSON, {Form}",
        LineFault.Csv => $"the body looks like CSV, {Form}",
        LineFault.CarriageReturns => "lines end with a carriage return (CR) alone: convert the file to LF or CRLF, or send it with tsdb import",
        LineFault.MissingLineFeeds => "the line feeds are missing: curl -d strips them from a file; use --data-binary",
        _ => throw new UnreachableException(),
    };
}
