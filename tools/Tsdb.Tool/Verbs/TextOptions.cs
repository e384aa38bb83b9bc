using System.Collections.Specialized;
using System.CommandLine;
using System.Web;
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
            "Unit of numeric timestamps: s, ms, us or ns; for line protocol also m or h [default: determined by the first one in each file]"),
        ("--encoding", ImportParameters.TextEncoding, "Encoding of files without a byte order mark, such as windows-1252 [default: UTF-8 or UTF-16]"),
        ("--columns", ImportParameters.Columns,
            "CSV: what the columns hold, by name (time:time,host:label,temperature:metric) or by number (1:time:unix_s,2:metric:temperature) "
            + "[default: the header names labels, __value__ and __timestamp__]"),
        ("--time-format", ImportParameters.TimeFormat,
            "CSV: format of the times: unix_s, unix_ms, unix_us, unix_ns, rfc3339, a .NET pattern such as \"dd.MM.yy HH:mm\", or a Go layout "
            + "[default: a Unix timestamp, or a date with a 4-digit year]"),
        ("--date-order", ImportParameters.DateOrder, "CSV: dmy or mdy, for dates such as 03.04.2024 [default: what a day above 12 shows]"),
        ("--timezone", ImportParameters.TimeZone, "CSV: zone of times without an offset, such as America/Chicago or +01:00 [default: UTC]"),
        ("--delimiter", ImportParameters.Delimiter, "CSV: comma, semicolon, tab, pipe, space, or one character [default: detected]"),
        ("--decimal", ImportParameters.DecimalSeparator, "CSV: decimal separator, point or comma [default: what the numbers show]"),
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

    /// <summary>The stated unit of timestamps, if any.</summary>
    public LineProtocolPrecision? Unit(ParseResult parsed) => parsed.GetValue(_options[ImportParameters.Precision]) is { } text
        && LineProtocolPrecisions.TryParseV1(text, out LineProtocolPrecision unit) ? unit : null;

    /// <summary>The stated parameters. Those in the address of the server take precedence, as they do in the requests.</summary>
    public Dictionary<string, string> Read(ParseResult parsed, Uri? server)
    {
        NameValueCollection query = HttpUtility.ParseQueryString(server?.Query ?? "");
        query.Remove(ImportParameters.TextEncoding); // the server applies that one, so the file must not be converted here too
        return _options.Select(option => (option.Key, Value: query[option.Key] ?? parsed.GetValue(option.Value) ?? ""))
            .Where(parameter => parameter.Value.Length > 0)
            .ToDictionary();
    }
}
