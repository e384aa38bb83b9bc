using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Schema;

/// <summary>The number of a field's strings, or of its other values, and the time of the latest.</summary>
internal readonly record struct ValueTally(long Count, long LatestNs)
{
    private static readonly ValueTally None = new(0, long.MinValue);

    public static ValueTally OfStrings(ISeriesCursor cursor)
    {
        ValueTally tally = None;
        while (cursor.MoveNext())
        {
            for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
            {
                tally = values.Encoded.StartsWith(OpaqueValue.TextTag) ? tally.Add(1, values.TimestampNs) : tally;
            }
        }

        return tally;
    }

    public static ValueTally OfFloats(ISeriesCursor cursor)
    {
        (ValueTally tally, long[] timesNs, double[] values) = (None, [], []);
        while (cursor.MoveNext())
        {
            for (IColumnReader runs = cursor.Columns; runs.MoveNext();)
            {
                if (runs.Current is { Kind: SampleKind.Float, Count: var count })
                {
                    (timesNs, values) = count > timesNs.Length ? (new long[count], new double[count]) : (timesNs, values);
                    runs.Read(timesNs, values);
                    tally = tally.Add(count, timesNs[count - 1]);
                }
            }
        }

        return tally;
    }

    /// <summary>Returns true if the other values are strays among these. If they continue a whole shard later, InfluxDB too has changed the type.</summary>
    public bool Outweighs(ValueTally other) =>
        Count == other.Count ? LatestNs >= other.LatestNs : Count > other.Count && (Int128)other.LatestNs - LatestNs < PolicyEntry.Autogen.ShardDurationNs;

    private ValueTally Add(int count, long latestNs) => new(Count + count, Math.Max(LatestNs, latestNs));
}
