using System.Collections.Specialized;
using System.CommandLine;
using System.Web;
using Tsdb.Import;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Tool.Verbs;

/// <summary>The options of <c>tsdb import</c> that describe how files are written. Each stands for one of the <see cref="ImportParameters"/>.</summary>
internal sealed class TextOptions
{
    private static readonly (string Option, string Parameter, string Description)[] All =
    [
        ("--precision", ImportParameters.Precision,
            "Timestamp unit: s, ms, us, ns; line protocol also m, h [default: detected per file]"),
        ("--encoding", ImportParameters.TextEncoding, "Encoding of files without a BOM, such as windows-1252 [default: UTF-8]"),
        ("--columns", ImportParameters.Columns,
            "Column roles by name or number, such as at:time,room:tag,3:field:temperature,note:ignore [default: inferred]"),
        ("--measurement", TableRequest.MeasurementParameter, "Measurement of a table's rows [default: the name of the file]"),
        ("--time-format", ImportParameters.TimeFormat,
            "unix_s, unix_ms, unix_us, unix_ns, rfc3339, interval, excel, a .NET pattern or a Go layout [default: detected]"),
        ("--date-order", ImportParameters.DateOrder, "dmy or mdy, for dates such as 03.04.2024 [default: detected from a day above 12]"),
        ("--timezone", ImportParameters.TimeZone, "Zone of times without an offset, such as America/Chicago or +01:00 [default: UTC; tables need it]"),
        ("--delimiter", ImportParameters.Delimiter, "comma, semicolon, tab, pipe, space, or one character [default: detected]"),
        ("--decimal", ImportParameters.DecimalSeparator, "Decimal separator: point or comma [default: detected]"),
        ("--duplicates", ImportParameters.Duplicates,
            "overwrite, reject or keep, for a row with the tags and time of another [default: the table's rule, or else overwrite; for tables reject]"),
        ("--repeated-hour", TableRequest.RepeatedHourParameter, "first or second, for times of a table in the repeated autumn hour [default: by their order]"),
        ("--sheet", SourceOptions.SheetParameter, "Sheet of a workbook that has several"),
        ("--rows", SourceOptions.RowsParameter, "Path of the JSON member with the rows of a table [default: detected]"),
        ("--db", ImportParameters.Database, "Database [default: none]"),
        ("--rp", ImportParameters.RetentionPolicy, "Retention policy [default: that of the database]"),
    ];

    private readonly Dictionary<string, Option<string?>> _options = []; // by parameter

    /// <summary>Adds the options to a verb.</summary>
    public TextOptions(Command command)
    {
        foreach ((string name, string parameter, string description) in All)
        {
            var option = new Option<string?>(name) { Description = description };
            option.Validators.Add(result =>
            {
                try
                {
                    ImportParameters.Read(ImportFormat.Csv, other => other == parameter && result.Tokens is [var token, ..] ? token.Value : null);
                }
                catch (MalformedMessageException invalid)
                {
                    result.AddError(invalid.Message.Replace($"The parameter {parameter}", name, StringComparison.Ordinal));
                }
            });
            command.Options.Add(option);
            _options.Add(parameter, option);
        }
    }

    public Option<string?> Database => _options[ImportParameters.Database];

    /// <summary>The stated unit of timestamps, if any.</summary>
    public LineProtocolPrecision? Unit(ParseResult parsed) => parsed.GetValue(_options[ImportParameters.Precision]) is { } text
        && LineProtocolPrecisions.TryParseV1(text, out LineProtocolPrecision unit) ? unit : null;

    /// <summary>The stated parameters. Those in the address of the server take precedence, as they do in the requests.</summary>
    public Dictionary<string, string> Read(ParseResult parsed, Uri? server)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(server?.Query ?? "");
        query.Remove(ImportParameters.TextEncoding); // the server applies that one, so the file must not be converted here too
        foreach (string name in (string[])[ImportParameters.Database, ImportParameters.RetentionPolicy])
        {
            if (query[name] is { } inAddress && parsed.GetValue(_options[name]) is { } given && given != inAddress)
            {
                throw new FormatException($"{_options[name].Name} is \"{given}\", but the URL has {name}={inAddress}.");
            }

            query.Remove(name); // every request has those of the address
        }

        return _options.Select(option => (option.Key, Value: query[option.Key] ?? parsed.GetValue(option.Value) ?? ""))
            .Where(parameter => parameter.Value.Length > 0)
            .ToDictionary();
    }
}
