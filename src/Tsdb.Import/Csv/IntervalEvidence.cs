using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Tsdb.Import.Csv;

/// <summary>Tells from the first rows whether <c>08:00-09:00</c> is an interval or has an offset. An end moves with its start; an offset stays.</summary>
internal sealed partial class IntervalEvidence
{
    private const int MaxSpellings = 200;
    private const int MaxOthers = 10;
    private const int DayMinutes = 24 * 60;
    private const int MaxOffsetMinutes = 12 * 60;

    private readonly HashSet<(int Start, int End)> _minutes = [];
    private int _others;

    /// <summary>Whether further times can add anything.</summary>
    public bool NeedsMore => _others < MaxOthers && _minutes.Count < MaxSpellings;

    public bool AreIntervals
    {
        get
        {
            int equallyLong = _minutes.CountBy(LengthOf).Select(length => length.Value).DefaultIfEmpty().Max();
            int impossibleOffsets = _minutes.Count(one => one.End > MaxOffsetMinutes || one.End % 30 != 0);
            return (equallyLong > 1 && 2 * equallyLong > _minutes.Count) || 4 * impossibleOffsets > _minutes.Count;
        }
    }

    /// <summary>Whether all rows have the same time of day, which is as likely an interval.</summary>
    public bool IsAmbiguous => !AreIntervals && _minutes.Count == 1 && LengthOf(_minutes.Single()) is > 0 and <= 60;

    public void Add(ReadOnlySpan<byte> time)
    {
        if (!NeedsMore || time.IsEmpty)
        {
            return;
        }

        Match clocks = TwoClocks().Match(Encoding.UTF8.GetString(time));
        if (clocks.Success)
        {
            _minutes.Add(((60 * Number(1)) + Number(2), (60 * Number(3)) + Number(4)));
        }

        _others += clocks.Success ? 0 : 1;

        int Number(int group) => int.Parse(clocks.Groups[group].ValueSpan, CultureInfo.InvariantCulture);
    }

    private static int LengthOf((int Start, int End) minutes) => (minutes.End - minutes.Start + DayMinutes) % DayMinutes;

    // After the T of ISO 8601, or after seconds that the end lacks, it is an offset.
    [GeneratedRegex(@" ([0-9]{1,2}):([0-9]{2})(?<seconds>:[0-9]{2})?-([0-9]{1,2}):([0-9]{2})(?(seconds):[0-9]{2})\z")]
    private static partial Regex TwoClocks();
}
