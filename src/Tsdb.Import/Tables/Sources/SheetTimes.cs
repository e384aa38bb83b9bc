using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml;
using Tsdb.Import.Csv;

namespace Tsdb.Import.Tables.Sources;

/// <summary>How a cell shows its number.</summary>
internal enum ShownAs
{
    Number,
    Date,
    DateAndTime,
    Clock,
    Duration,
}

/// <summary>Writes the dates and times of a sheet as text. They have no zone, and get none here.</summary>
internal static partial class SheetTimes
{
    private const int DaysTo1904 = 1462;
    private const int FalseLeapDay = 60; // Excel counts 29 February 1900
    private const int MaxClockDays = 366;
    private const int MinDays = -693_593; // the years 1 to 9999
    private const int MaxDays = 2_957_000;

    public static ShownAs OfBuiltInFormat(int id) => id switch
    {
        (>= 14 and <= 17) or (>= 27 and <= 31) or (>= 34 and <= 36) or (>= 50 and <= 58) => ShownAs.Date,
        (>= 18 and <= 21) or 32 or 33 or 45 or 47 => ShownAs.Clock,
        22 => ShownAs.DateAndTime,
        46 => ShownAs.Duration,
        _ => ShownAs.Number,
    };

    public static ShownAs OfFormat(string code)
    {
        string fields = Literal().Replace(code, "").Split(';')[0].ToUpperInvariant();
        bool hasClock = fields.AsSpan().ContainsAny('H', 'S');
        if (!fields.AsSpan().ContainsAny("YMDHS") || fields.Contains('#', StringComparison.Ordinal))
        {
            return ShownAs.Number;
        }

        if (fields.Contains('[', StringComparison.Ordinal))
        {
            return ShownAs.Duration;
        }

        if (fields.AsSpan().ContainsAny('Y', 'D'))
        {
            return hasClock ? ShownAs.DateAndTime : ShownAs.Date;
        }

        return hasClock ? ShownAs.Clock : ShownAs.Date;
    }

    /// <summary>Returns the text of a number of days; null if the cell does not show it as a time.</summary>
    public static string? OfNumber(double days, ShownAs shown, bool is1904)
    {
        if (shown == ShownAs.Number || days is not (> MinDays and < MaxDays))
        {
            return null;
        }

        // A day's last reading is at 24:00, which is the number 1.
        bool isClock = shown == ShownAs.Clock ? days < MaxClockDays : days is >= 0 and < 1;
        if (isClock || shown == ShownAs.Duration)
        {
            return Format(TimeSpan.FromDays(days));
        }

        int leapDay = days is > 0 and < FalseLeapDay ? 1 : 0;
        return Format(CsvDates.SerialEpoch.AddDays(days + (is1904 ? DaysTo1904 : leapDay)), shown);
    }

    /// <summary>Returns the text of a cell that is saved in ISO 8601. One with an offset keeps it.</summary>
    public static string OfIso(string text, ShownAs shown)
    {
        if (text.StartsWith('P'))
        {
            return Format(XmlConvert.ToTimeSpan(text));
        }

        const DateTimeStyles styles = DateTimeStyles.AdjustToUniversal | DateTimeStyles.NoCurrentDateDefault;
        if (!DateTime.TryParse(text.TrimStart('T'), CultureInfo.InvariantCulture, styles, out DateTime time) || time.Kind == DateTimeKind.Utc)
        {
            return text;
        }

        bool hasNoDate = time.Year == 1 || (shown == ShownAs.Clock && time.Year is 1899 or 1904);
        return hasNoDate ? Format(time.TimeOfDay) : Format(time, shown);
    }

    // A fraction of a day is not exact.
    private static TimeSpan Round(TimeSpan time) => TimeSpan.FromMilliseconds((long)Math.Round(time.TotalMilliseconds));

    private static string Format(DateTime exact, ShownAs shown)
    {
        DateTime time = exact.Date + Round(exact.TimeOfDay);
        bool isDate = time.TimeOfDay == TimeSpan.Zero && shown is ShownAs.Date or ShownAs.Number;
        return time.ToString(isDate ? "yyyy-MM-dd" : "yyyy-MM-dd HH:mm:ss.FFF", CultureInfo.InvariantCulture);
    }

    private static string Format(TimeSpan duration)
    {
        TimeSpan length = Round(duration.Duration());
        string minutes = DateTime.MinValue.AddTicks(length.Ticks % TimeSpan.TicksPerHour).ToString("mm:ss.FFF", CultureInfo.InvariantCulture);
        return string.Create(CultureInfo.InvariantCulture, $"{(duration < TimeSpan.Zero ? "-" : "")}{(long)length.TotalHours:00}:{minutes}");
    }

    // Quoted and escaped text, padding, and colors or locales in brackets. [h] counts hours beyond a day.
    [GeneratedRegex("""
        "[^"]*"|[\\_*].|\[(?![HhMmSs]+\])[^\[\]]*\]
        """)]
    private static partial Regex Literal();
}
