using System.Text.RegularExpressions;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Import.Csv;

/// <summary>How the times of a file are written. Immutable.</summary>
/// <param name="Unit">The unit, if they are numbers of a stated unit.</param>
/// <param name="IsDate">Whether they must be dates.</param>
/// <param name="Pattern">The .NET pattern of the dates, without the fraction of <c>:ss</c>; null for any unambiguous spelling.</param>
internal sealed partial record CsvTimeFormat(LineProtocolPrecision? Unit = null, bool IsDate = false, string? Pattern = null)
{
    /// <summary>The valid formats, for messages.</summary>
    public const string Spellings =
        "unix_s, unix_ms, unix_us, unix_ns, rfc3339, interval, excel, a .NET pattern such as dd.MM.yy HH:mm (MM is the month, mm the minute, hh needs tt), " +
        "or a Go layout such as 02.01.06 15:04";

    /// <summary>The prefix of a layout in VictoriaMetrics; optional here.</summary>
    public const string LayoutPrefix = "custom:";

    /// <summary>The format in which <c>08:00-09:00</c> is an interval, and not a time with an offset.</summary>
    public const string Interval = "interval";

    /// <summary>The format of the numbers of days that spreadsheets have for dates.</summary>
    public const string Serial = "excel";

    // The parts of Go's reference time, longest first where one starts with another.
    private static readonly (string Go, string Pattern)[] GoParts =
    [
        ("January", "MMMM"), ("Jan", "MMM"), ("Monday", "dddd"), ("Mon", "ddd"), ("2006", "yyyy"), ("Z07:00", "K"), ("Z0700", "K"), ("Z", "K"),
        ("-07:00", "zzz"), ("-0700", "zzz"), ("-07", "zz"), ("01", "MM"), ("02", "dd"), ("_2", "d"), ("03", "hh"), ("04", "mm"), ("05", "ss"), ("06", "yy"),
        ("15", "HH"), ("1", "M"), ("2", "d"), ("3", "h"), ("4", "m"), ("5", "s"), ("PM", "tt"), ("pm", "tt"),
    ];

    private static readonly Regex GoPart = new(@"[.,](0+|9+)(?!\d)|" + string.Join('|', GoParts.Select(part => Regex.Escape(part.Go))));

    /// <inheritdoc cref="Interval"/>
    public bool IsInterval { get; private init; }

    /// <inheritdoc cref="Serial"/>
    public bool IsSerial { get; private init; }

    /// <summary>Parses a format; returns null if it is invalid. An empty format accepts any number or unambiguous date.</summary>
    public static CsvTimeFormat? Parse(string text) => text switch
    {
        "" => new CsvTimeFormat(),
        "unix_s" => new CsvTimeFormat(LineProtocolPrecision.Seconds),
        "unix_ms" => new CsvTimeFormat(LineProtocolPrecision.Milliseconds),
        "unix_us" => new CsvTimeFormat(LineProtocolPrecision.Microseconds),
        "unix_ns" => new CsvTimeFormat(LineProtocolPrecision.Nanoseconds),
        "rfc3339" => new CsvTimeFormat(IsDate: true),
        Interval => new CsvTimeFormat(IsDate: true) { IsInterval = true },
        Serial => new CsvTimeFormat(IsDate: true) { IsSerial = true },
        _ => ToPattern(text.Replace(LayoutPrefix, "", StringComparison.Ordinal)) is { } pattern ? new CsvTimeFormat(IsDate: true, Pattern: pattern) : null,
    };

    // .NET fills in what a pattern lacks, so dd.mm.yyyy (minutes) or hh without tt would yield wrong times instead of errors.
    private static string? ToPattern(string layout)
    {
        string pattern = !layout.Contains("06", StringComparison.Ordinal) ? layout : GoPart.Replace(
            layout, part => part.Groups[1].Success ? ".FFFFFFF" : Array.Find(GoParts, known => known.Go == part.Value).Pattern);
        string fields = Literal().Replace(pattern, "");
        bool isValid = fields.Contains("yy", StringComparison.Ordinal) && !Unsupported().IsMatch(fields)
            && Implies('d', "M") && Implies('h', "t") && Implies('m', "Hh") && Implies('H', "d") && Implies('h', "d");
        return isValid ? Fraction().Replace(pattern, "") : null;

        bool Implies(char field, string others) => !fields.Contains(field, StringComparison.Ordinal) || fields.AsSpan().ContainsAny(others);
    }

    [GeneratedRegex("""'[^']*'|"[^"]*"|\\.""")]
    private static partial Regex Literal();

    [GeneratedRegex("""[%'"\\A-Za-z0-9-[yMdHhmsfFtzKTZ]]""")]
    private static partial Regex Unsupported();

    [GeneratedRegex("(?<=:ss)[.,][fF]+")]
    private static partial Regex Fraction();
}
