using System.Collections.Immutable;
using Tsdb.Model.Time;

namespace Tsdb.Model.Schema;

/// <summary>A period in which a field was written with a type.</summary>
/// <param name="Policy">The value of the policy label.</param>
/// <param name="Type">The type; never text.</param>
/// <param name="Range">From the first such value to the end of the last one's hour.</param>
internal readonly record struct TypePeriod(string Policy, FieldType Type, TimeRange Range)
{
    /// <summary>The step by which periods grow, so that a writer changes the catalog once an hour. It is also the shortest shard of InfluxDB.</summary>
    public const long HourNs = 3600 * Timestamps.NsPerSecond;

    /// <summary>Returns the period that one value begins.</summary>
    public static TypePeriod From(string policy, FieldType type, long timestampNs) => new(policy, type, HourOf(timestampNs) with { MinTimeNs = timestampNs });

    public static TimeRange HourOf(long timestampNs)
    {
        long offsetNs = ((timestampNs % HourNs) + HourNs) % HourNs;
        return new TimeRange(Timestamps.AddSaturating(timestampNs, -offsetNs), Timestamps.AddSaturating(timestampNs, HourNs - 1 - offsetNs));
    }

    public bool Covers(TypePeriod other) => (Policy, Type) == (other.Policy, other.Type) && Range.Intersect(other.Range) == other.Range;
}

/// <summary>A field of a measurement.</summary>
/// <remarks>Numbers and Booleans share the field's float series. Once it has more than one of these types, <see cref="Periods"/> tell them apart.</remarks>
/// <param name="Measurement">The measurement.</param>
/// <param name="Name">The field key.</param>
/// <param name="Types">The types written to any policy, in order of first appearance.</param>
/// <param name="OwnsMetricName">True if its float series have no <see cref="SchemaNames.FieldLabel"/>: it was the first number with that metric name.</param>
internal sealed record FieldEntry(string Measurement, string Name, ImmutableArray<FieldType> Types, bool OwnsMetricName) : SchemaEntry
{
    private const int MaxPeriods = 16; // of one type in one policy; a query may look up each in the index

    public string MetricName { get; } = SchemaNames.MetricName(Measurement, Name);

    public ImmutableArray<TypePeriod> Periods { get; init; } = [];

    /// <summary>The number of <see cref="Types"/> that were written before the first period.</summary>
    public int EarlierTypeCount { get; init; }

    /// <summary>True if it has both strings and integers, so that a string can shadow the exact copy of a wide integer.</summary>
    public bool SharesTypedSeries => Types.Contains(FieldType.Text) && (Types.Contains(FieldType.Signed64) || Types.Contains(FieldType.Unsigned64));

    /// <summary>The types of the floats outside of all periods.</summary>
    public FieldType[] EarlierTypes =>
        [.. Types.Where((type, index) => type != FieldType.Text && (index < EarlierTypeCount || Periods.All(period => period.Type != type)))];

    /// <summary>Returns the range around a value in which values of its policy and type need no further period; null if this one needs its own.</summary>
    public TimeRange? Coverage(TypePeriod value) =>
        value.Type == FieldType.Text || (EarlierTypes.All(type => type == value.Type) && Periods.All(period => period.Policy != value.Policy))
            ? TimeRange.All
            : Periods.Where(period => period.Covers(value)).Select(period => (TimeRange?)period.Range).FirstOrDefault();

    /// <summary>Adds a period if it is needed, before its type is added. Periods of consecutive hours merge, and beyond a limit so do the closest.</summary>
    public FieldEntry With(TypePeriod added)
    {
        if (Coverage(added) is not null)
        {
            return this;
        }

        ILookup<bool, TypePeriod> alike = Periods.Add(added).ToLookup(period => (period.Policy, period.Type) == (added.Policy, added.Type));
        List<TimeRange> ranges = [.. alike[true].Select(period => period.Range).OrderBy(range => range.MinTimeNs)];
        while (ranges.Count > 1 && Enumerable.Range(1, ranges.Count - 1).MinBy(GapNs) is var at
            && (GapNs(at) <= TypePeriod.HourNs || ranges.Count > MaxPeriods))
        {
            ranges[at - 1] = ranges[at - 1] with { MaxTimeNs = Math.Max(ranges[at - 1].MaxTimeNs, ranges[at].MaxTimeNs) };
            ranges.RemoveAt(at);
        }

        return this with
        {
            Periods = [.. alike[false], .. ranges.Select(range => added with { Range = range })],
            EarlierTypeCount = Periods.IsEmpty ? Types.Length : EarlierTypeCount,
        };

        Int128 GapNs(int index) => (Int128)ranges[index].MinTimeNs - ranges[index - 1].MaxTimeNs;
    }

    /// <summary>Removes the periods whose values were deleted, and the types that only they had.</summary>
    public FieldEntry Without(Predicate<TypePeriod> isDeleted)
    {
        ImmutableArray<TypePeriod> kept = Periods.RemoveAll(isDeleted);
        return this with
        {
            Types = Types.RemoveAll(type => type != FieldType.Text && !EarlierTypes.Contains(type) && kept.All(period => period.Type != type)),
            Periods = kept,
        };
    }

    /// <summary>Splits all time into ranges, each with the types that a policy's floats may have in it.</summary>
    public IEnumerable<(TimeRange Range, FieldType[] Types)> FloatTypesOverTime(string policy)
    {
        TypePeriod[] own = [.. Periods.Where(period => period.Policy == policy)];
        long[] startsNs =
        [
            .. own.SelectMany(period => (long[])[period.Range.MinTimeNs, Timestamps.AddSaturating(period.Range.MaxTimeNs, 1)]).Append(long.MinValue)
                .Distinct().Order(),
        ];
        return startsNs.Select((startNs, i) => (
            new TimeRange(startNs, i + 1 < startsNs.Length ? startsNs[i + 1] - 1 : long.MaxValue),
            own.Where(period => period.Range.Contains(startNs)).Select(period => period.Type).ToArray() is { Length: > 0 } types ? types : EarlierTypes));
    }
}
