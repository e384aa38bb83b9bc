using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Model.Time;

namespace Tsdb.Import.Csv;

/// <summary>Reads the time of each row of one request. Not thread-safe.</summary>
/// <param name="table">The layout of the rows.</param>
/// <param name="request">Supplies the time zone and the default time.</param>
/// <param name="unit">Converts numeric timestamps.</param>
internal sealed class CsvTimeReader(CsvLayout table, ImportRequest request, TimestampUnit unit)
{
    private const string FormatRemedy = "specify its format, such as time_format=dd.MM.yy";
    private const int MinYear = 1677;
    private const int MaxYear = 2262;
    private const int MaxRoundedMantissaBytes = 7; // spreadsheets save long numbers as 1.71455E+12

    /// <summary>Why the last time was rejected, as part of a sentence.</summary>
    public string Fault { get; private set; } = "";

    /// <summary>Whether another time format may end the <see cref="Fault"/>.</summary>
    public bool LacksFormat => Fault.Contains(FormatRemedy, StringComparison.Ordinal);

    /// <summary>The <see cref="Fault"/> without the advice to specify a format, for a question that gives it itself.</summary>
    public string Cause => Fault.Replace($"; {FormatRemedy}", "", StringComparison.Ordinal);

    /// <summary>Whether a time of day without a zone is rejected instead of read as UTC.</summary>
    public bool RequiresZone { get; init; }

    /// <summary>Whether a time has been rejected because of <see cref="RequiresZone"/>.</summary>
    public bool LacksZone { get; private set; }

    /// <summary>The two meanings of the last time, if it was rejected because the clocks were set back.</summary>
    public (long FirstNs, long SecondNs)? Repeated { get; private set; }

    /// <summary>Reads the time of a row. Several time columns, such as date and time of day, are joined with a space.</summary>
    public bool TryRead(CsvFields row, out long timestampNs)
    {
        if (table.Times.Length == 0)
        {
            timestampNs = long.CreateSaturating((Int128)request.TimestampMs * Timestamps.NsPerMillisecond);
            return true;
        }

        return TryRead(table.TimeOf(row), out timestampNs);
    }

    /// <summary>Reads the text of a time.</summary>
    public bool TryRead(ReadOnlySpan<byte> text, out long timestampNs)
    {
        timestampNs = 0;
        Repeated = null;
        string? fault = text.IsEmpty ? "is not a valid time"
            : !table.TimeFormat.IsDate && TryReadNumber(text, out decimal number) ? ReadTimestamp(text, number, out timestampNs)
            : table.TimeFormat.Unit is null ? ReadDate(text, out timestampNs)
            : "is not a valid time: the format requires a number";
        Fault = fault is null ? "" : $"\"{LineResults.Excerpt(text)}\" in column {table.Times[0].Index + 1} {fault}";
        return fault is null;
    }

    /// <summary>Reads a numeric timestamp, with a decimal point or a decimal comma.</summary>
    public static bool TryReadNumber(ReadOnlySpan<byte> text, out decimal number)
    {
        const NumberStyles styles = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (Utf8Parser.TryParse(text, out long integer, out int length) && length == text.Length)
        {
            number = integer;
            return true;
        }

        Span<byte> plain = stackalloc byte[CsvDates.MaxLength];
        number = 0;
        if (!text.TryCopyTo(plain) || text.Contains((byte)':'))
        {
            return false;
        }

        plain.Replace((byte)',', (byte)'.');
        return decimal.TryParse(plain[..text.Length], styles, CultureInfo.InvariantCulture, out number);
    }

    private string? ReadTimestamp(ReadOnlySpan<byte> text, decimal number, out long timestampNs)
    {
        timestampNs = 0;
        if (text.IndexOf("E+"u8) is > 0 and <= MaxRoundedMantissaBytes)
        {
            return "was rounded by a spreadsheet; format the column as a number without an exponent and save the file again";
        }

        if (unit.Current is null && IsHourStamp(text, number))
        {
            return "may be Unix seconds or a date and hour; specify precision=s or time_format=yyyyMMddHH";
        }

        return unit.TryConvert(number, out timestampNs) ? null
            : $"is not a valid time: {unit.Fault}; if it is a date, {FormatRemedy}, or time_format={CsvTimeFormat.Serial} for a spreadsheet's serial numbers";
    }

    // 2024040306 is also a number of seconds, in 2034.
    private bool IsHourStamp(ReadOnlySpan<byte> text, decimal number) => number > (request.TimestampMs / 1000) + TimeSpan.SecondsPerDay
        && text is [(byte)'1', (byte)'9', ..] or [(byte)'2', (byte)'0', ..]
        && DateTime.TryParseExact(LineResults.Excerpt(text), "yyyyMMddHH", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    private bool TryParse(ReadOnlySpan<byte> bytes, Span<char> text, out DateTime time, out long fractionNs)
    {
        (time, fractionNs) = (default, 0);
        CsvTimeFormat format = table.TimeFormat;
        if (format.IsSerial)
        {
            return TryReadNumber(bytes, out decimal days) && CsvDates.TryReadSerial(days, out time);
        }

        if (format.Pattern is not null)
        {
            return CsvDates.TryRead(text, format.Pattern, table.DateOrder, out time, out fractionNs);
        }

        return CsvDates.TryRead(CsvPeriods.StartOf(text, table.DateOrder, format.IsInterval), null, table.DateOrder, out time, out fractionNs)
            || CsvPeriods.TryReadQuarter(text, out time) || CsvPeriods.TryReadWeek(text, out time);
    }

    private string? ReadDate(ReadOnlySpan<byte> text, out long timestampNs)
    {
        timestampNs = 0;
        Span<char> characters = stackalloc char[CsvDates.MaxLength];
        string? pattern = table.TimeFormat.Pattern;
        if (!Encoding.UTF8.TryGetChars(text, characters, out int length) || !TryParse(text, characters[..length], out DateTime time, out long fractionNs))
        {
            if (table.TimeFormat.IsSerial)
            {
                return "is not the serial number of a date";
            }

            return pattern is not null ? $"does not match the time format {pattern}"
                : CsvDates.FindFault(characters[..length].ToString()) is { } cause ? $"is not a valid time: {cause}; {FormatRemedy}"
                : !CsvDates.IsYearLast(characters[..length], out _, out _, out _) ? $"is not a valid time; {FormatRemedy}"
                : table.DateOrder is not { } order ? CsvDates.Ambiguity
                : $"is not a valid time with the {(order == CsvDateOrder.DayFirst ? "day" : "month")} first; {FormatRemedy}";
        }

        if (time.Year is < MinYear or > MaxYear)
        {
            return $"is not between the years {MinYear} and {MaxYear}";
        }

        if (RequiresZone && time.Kind != DateTimeKind.Utc && request.Csv.Zone is null && (time.TimeOfDay != TimeSpan.Zero || text.Contains((byte)':')))
        {
            LacksZone = true;
            return "has no time zone; specify timezone=ZONE";
        }

        if (time.Kind != DateTimeKind.Utc && request.Csv.Zone is { } zone && LocalTimes.ToUtc(time, zone, out time, out TimeSpan repeatsAfter) is { } fault)
        {
            Repeated = repeatsAfter > TimeSpan.Zero ? (ToNs(time), ToNs(time + repeatsAfter)) : null;
            return fault;
        }

        timestampNs = ToNs(time);
        return null;

        long ToNs(DateTime utc) => long.CreateSaturating(((Int128)(utc - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick) + fractionNs);
    }
}
