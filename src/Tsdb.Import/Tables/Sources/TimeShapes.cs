using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Recognizes cells that look like times, even if they cannot be read without a format.</summary>
internal static partial class TimeShapes
{
    public static TimeShape Of(string cell)
    {
        if (cell.Length is < 4 or > CsvDates.MaxLength || !cell.AsSpan().ContainsAnyInRange('0', '9'))
        {
            return TimeShape.None;
        }

        if (Epoch().Match(cell) is { Success: true } number)
        {
            bool isRecent = long.TryParse(number.Groups[1].ValueSpan, CultureInfo.InvariantCulture, out long whole) && TimestampUnit.Detect(whole) is not null;
            return isRecent ? TimeShape.Epoch : TimeShape.None;
        }

        if (Clock().IsMatch(cell))
        {
            return TimeShape.Clock;
        }

        if (!NumericDate().IsMatch(cell) && !CsvDates.TryRead(cell.ToCharArray(), null, CsvDateOrder.DayFirst, out _, out _))
        {
            return TimeShape.None;
        }

        return TimeOfDay().IsMatch(cell) ? TimeShape.DateAndTime : TimeShape.Date;
    }

    /// <summary>Returns the formats that can read a time with a 2-digit year, without separators or minutes, or as a serial number.</summary>
    public static string[] FormatsFor(string time)
    {
        string[] dates = ["d/M/yy", "M/d/yy", "yy/MM/dd", "d.M.yy", "yy.MM.dd", "d-M-yy", "M-d-yy", "yy-MM-dd", "d-MMM-yy", "yyyyMMdd"];
        string[] clocks = ["", " H:mm", " H:mm:ss", " h:mm tt", " h:mm:ss tt", " HHmm", " HHmmss"];
        string[] fullDates = ["yyyy-M-d", "yyyy/M/d", "d.M.yyyy", "d/M/yyyy", "M/d/yyyy"];
        string[] numbers = [" H", " HHmm", " HHmmss"];
        return
        [
            .. dates.SelectMany(date => clocks.Select(clock => date + clock)).Concat(["yyyy", "yyyyMMddHH", "yyyyMMddHHmm", "yyyyMMddHHmmss", "yyyyMMdd:HHmm"])
                .Concat(fullDates.SelectMany(date => numbers.Select(clock => date + clock)).Append("yyyy M d HHmm"))
                .Where(format => time.Length <= CsvDates.MaxLength && CsvDates.TryRead(time.ToCharArray(), format, null, out _, out _)),
            .. IsSerial(time) ? [CsvTimeFormat.Serial] : Array.Empty<string>(),
        ];
    }

    /// <summary>Returns true for a number that a spreadsheet would show as a date from 1954 to 2064.</summary>
    public static bool IsSerial(string cell) => Serial().IsMatch(cell);

    /// <summary>Returns true for two consecutive years, such as <c>2010/11</c>, which up to <c>2011/12</c> also spell a month.</summary>
    public static bool IsSeason(string cell) => Season().IsMatch(cell)
        && (int.Parse(cell.AsSpan(0, 4), CultureInfo.InvariantCulture) + 1) % 100 == int.Parse(cell.AsSpan(5), CultureInfo.InvariantCulture);

    /// <summary>Returns true for a number that may be a time of day without colons, such as <c>0015</c>.</summary>
    public static bool IsCompactClock(string cell) => CompactClock().IsMatch(cell);

    [GeneratedRegex(@"^[0-9]{4}[-/][0-9]{2}\z")]
    private static partial Regex Season();

    [GeneratedRegex(@"^([01][0-9]|2[0-4])([0-5][0-9]){1,2}\z")]
    private static partial Regex CompactClock();

    [GeneratedRegex(@"^[2-5][0-9]{4}([.,][0-9]+)?\z")]
    private static partial Regex Serial();

    [GeneratedRegex(@"^([0-9]{9,19})([.,][0-9]+)?\z")]
    private static partial Regex Epoch();

    [GeneratedRegex(@"^[0-9]{1,2}:[0-9]{2}(:[0-9]{2}([.,][0-9]+)?)?\s?([AaPp][Mm]|Z|[-+][0-9:]{2,5}|[-–] ?[0-9]{1,2}(:[0-9]{2}){1,2})?\z")]
    private static partial Regex Clock();

    [GeneratedRegex(@"^[0-9]{1,4}([-/.])([0-9]{1,2}|[A-Za-z]{3})\1([0-9]{2}){1,2}([ T,]+[0-9]{1,2}:[^;|\t]*)?\z")]
    private static partial Regex NumericDate();

    [GeneratedRegex(@":|[0-9]T[0-9]|[0-9]\s?[AaPp][Mm]")]
    private static partial Regex TimeOfDay();
}

/// <summary>The part of a time that a cell has.</summary>
internal enum TimeShape : byte
{
    None,
    Date,
    Clock,
    DateAndTime,

    /// <summary>A number that would be a Unix timestamp of this century.</summary>
    Epoch,
}
