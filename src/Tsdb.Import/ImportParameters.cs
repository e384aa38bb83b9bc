using System.Text;
using Tsdb.Import.Csv;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Duplicates;

namespace Tsdb.Import;

/// <summary>The query parameters that describe the format of imported text. The options of <c>tsdb import</c> accept the same values.</summary>
/// <remarks>A message names one only as <c>parameter=value</c>, outside quotes. The tool and the web UI rewrite that in their own terms.</remarks>
internal static class ImportParameters
{
    /// <summary>Sets <see cref="ImportRequest.Columns"/>.</summary>
    public const string Columns = "format";

    /// <summary>Sets <see cref="ImportRequest.Precision"/>.</summary>
    public const string Precision = "precision";

    /// <summary>Sets <see cref="ImportRequest.DefaultPrecision"/>.</summary>
    public const string DefaultPrecision = "default_precision";

    /// <summary>Sets <see cref="ImportRequest.Encoding"/>.</summary>
    public const string TextEncoding = "encoding";

    /// <summary>Sets <see cref="CsvOptions.Delimiter"/>.</summary>
    public const string Delimiter = "delimiter";

    /// <summary>Sets <see cref="CsvOptions.DecimalSeparator"/>.</summary>
    public const string DecimalSeparator = "decimal";

    /// <summary>Sets <see cref="CsvOptions.DateOrder"/>.</summary>
    public const string DateOrder = "date_order";

    /// <summary>Sets <see cref="CsvOptions.TimeFormat"/>.</summary>
    public const string TimeFormat = "time_format";

    /// <summary>Sets <see cref="CsvOptions.TimeZone"/>.</summary>
    public const string TimeZone = "timezone";

    /// <summary>Sets <see cref="ImportRequest.Database"/>.</summary>
    public const string Database = "db";

    /// <summary>Sets <see cref="ImportRequest.RetentionPolicy"/>.</summary>
    public const string RetentionPolicy = "rp";

    /// <summary>Sets <see cref="ImportRequest.Duplicates"/>.</summary>
    public const string Duplicates = RuleChoice.Parameter;

    /// <summary>Creates a request from parameters.</summary>
    /// <param name="format">The format of the text.</param>
    /// <param name="valueOf">Returns the value of a parameter; null or empty if it is absent.</param>
    /// <exception cref="MalformedMessageException">A value is invalid; the message lists the valid ones.</exception>
    public static ImportRequest Read(ImportFormat format, Func<string, string?> valueOf)
    {
        return new ImportRequest
        {
            Format = format,
            Columns = valueOf(Columns),
            Database = valueOf(Database),
            RetentionPolicy = valueOf(RetentionPolicy),
            Precision = Get(Precision, ParseUnit, "s, ms, us or ns"),
            DefaultPrecision = Get(DefaultPrecision, ParseUnit, "s, ms, us or ns"),
            Encoding = Get(TextEncoding, ParseEncoding, "the name of a character encoding, such as windows-1252, iso-8859-1 or utf-16"),
            Duplicates = Get(Duplicates, RuleChoice.ParseRule, RuleChoice.Spellings),
            Csv = new CsvOptions
            {
                Delimiter = Get(Delimiter, ParseDelimiter, "comma, semicolon, tab, pipe, space, or one ASCII punctuation character other than a quote"),
                DecimalSeparator = Get<char?>(DecimalSeparator, text => text is "point" or "." ? '.' : text is "comma" or "," ? ',' : null, "point or comma"),
                DateOrder = Get(DateOrder, ParseDateOrder, "dmy or mdy"),
                TimeFormat = Get(TimeFormat, text => CsvTimeFormat.Parse(text) is null ? null : text, CsvTimeFormat.Spellings),
                Zone = Get(TimeZone, LocalTimes.FindZone, "an offset such as +01:00, or a zone such as Europe/Berlin"),
            },
        };

        T? Get<T>(string name, Func<string, T?> parse, string expected) => valueOf(name) is { Length: > 0 } text
            ? parse(text) ?? throw new MalformedMessageException($"The parameter {name} is \"{text}\", but must be {expected}.")
            : default;
    }

    /// <summary>Returns those parameters that still apply after a conversion to another format.</summary>
    public static Dictionary<string, string> DestinationOf(IReadOnlyDictionary<string, string> parameters) =>
        parameters.Where(parameter => parameter.Key is Database or RetentionPolicy or Duplicates).ToDictionary();

    private static LineProtocolPrecision? ParseUnit(string text) => LineProtocolPrecisions.TryParseV1(text, out LineProtocolPrecision unit) ? unit : null;

    private static CsvDateOrder? ParseDateOrder(string text) => text.ToUpperInvariant() switch
    {
        "DMY" => CsvDateOrder.DayFirst,
        "MDY" => CsvDateOrder.MonthFirst,
        _ => null,
    };

    private static char? ParseDelimiter(string text) => text switch
    {
        "comma" => ',',
        "semicolon" => ';',
        "tab" or "\\t" => '\t',
        "pipe" => '|',
        "space" => ' ',
        [char one] when CsvOptions.IsDelimiter(one) => one,
        _ => null,
    };

    private static Encoding? ParseEncoding(string text)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(text) ?? Encoding.GetEncoding(text.ToUpperInvariant() is "UTF8" ? "utf-8" : text);
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
