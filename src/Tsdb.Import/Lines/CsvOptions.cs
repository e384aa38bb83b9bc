using NodaTime.TimeZones;
using Tsdb.Import.Lines;

namespace Tsdb.Ingest.Importing;

/// <summary>The CSV dialect. Null properties are detected from the first 1 MiB of the file; an ambiguous file is rejected.</summary>
public sealed record CsvOptions
{
    /// <summary>The character between cells: a tab, a space, or ASCII punctuation but a double quote. Detected: comma, semicolon, tab, pipe.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The character is not a valid delimiter.</exception>
    public char? Delimiter
    {
        get;
        init => field = value is not { } one || IsDelimiter(one) ? value : throw new ArgumentOutOfRangeException(nameof(value), value, "Invalid delimiter.");
    }

    /// <summary>The decimal separator: a point or a comma. The other of the two, a space or an apostrophe may separate thousands.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The character is not a point or a comma.</exception>
    public char? DecimalSeparator
    {
        get;
        init => field = value is null or '.' or ',' ? value : throw new ArgumentOutOfRangeException(nameof(value), value, "Must be '.' or ','.");
    }

    /// <summary>The order of day and month in dates that end with the year, such as <c>03.04.2024</c>.</summary>
    public CsvDateOrder? DateOrder { get; init; }

    /// <summary>
    /// The format of time columns that do not specify one in <see cref="ImportRequest.Columns"/>: <c>unix_s</c>, <c>unix_ms</c>, <c>unix_us</c>,
    /// <c>unix_ns</c>, <c>rfc3339</c>, <c>interval</c>, <c>excel</c>, a .NET pattern such as <c>dd.MM.yy HH:mm</c>,
    /// or a Go layout such as <c>02.01.06 15:04</c>.
    /// </summary>
    public string? TimeFormat { get; init; }

    /// <summary>The zone of times without an offset. Default null: UTC. A time that the clocks skip, or repeat in no clear order, is rejected.</summary>
    public TimeZoneInfo? TimeZone
    {
        get;
        init => (field, Zone) = (value, value is null ? null : new NamedZone(value.Id, BclDateTimeZone.FromTimeZoneInfo(value)));
    }

    /// <summary>The zone in effect: <see cref="TimeZone"/>, or one that a parameter or the file names.</summary>
    internal NamedZone? Zone { get; init; }

    /// <summary>Returns true if a character can be the <see cref="Delimiter"/>.</summary>
    internal static bool IsDelimiter(char character) => character is '\t' or (>= ' ' and <= '~' and not '"') && !char.IsAsciiLetterOrDigit(character);
}

/// <summary>The order of day and month in a date that ends with the year.</summary>
public enum CsvDateOrder
{
    /// <summary><c>31/01/2024</c>.</summary>
    DayFirst,

    /// <summary><c>01/31/2024</c>.</summary>
    MonthFirst,
}
