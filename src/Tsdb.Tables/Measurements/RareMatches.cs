using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Time;

namespace Tsdb.Tables.Measurements;

/// <summary>The times at which a field has a value that the condition requires, if they are few, as in the search for an ID. No other row is held.</summary>
internal sealed class RareMatches
{
    private const int MaxCount = 1 << 14;

    private readonly Dictionary<SourceSeries, List<long>> _timesNs = [];

    /// <summary>Returns null if there are many.</summary>
    /// <param name="values">The field, selected alone, so that shard groups filter it.</param>
    /// <param name="needed">The required values.</param>
    public static RareMatches? Find(IEnumerable<SeriesRows> values, ValueFilter needed)
    {
        (var found, int count) = (new RareMatches(), 0);
        foreach ((SourceSeries series, Batch rows, _) in values)
        {
            for (int row = 0; row < rows.Count; row++)
            {
                if (IsNeeded(rows.Columns[0], row, needed))
                {
                    (CollectionsMarshal.GetValueRefOrAddDefault(found._timesNs, series, out _) ??= []).Add(rows.TimesNs[row]);
                    count++;
                }
            }

            if (count > MaxCount)
            {
                return null;
            }
        }

        return found;
    }

    /// <summary>Returns a request for only the series and the range that have matches.</summary>
    public ScanRequest Narrow(ScanRequest request) => request with
    {
        Range = _timesNs.Count == 0
            ? new TimeRange(long.MaxValue, long.MinValue)
            : new TimeRange(_timesNs.Values.Min(timesNs => timesNs[0]), _timesNs.Values.Max(timesNs => timesNs[^1])),
        IsWanted = (series, column) => _timesNs.ContainsKey(series) && request.IsWanted(series, column),
        Shortcut = (series, _, in run, _) => Between(series, run.MinTimeNs, run.MaxTimeNs).IsEmpty,
        SummaryStepNs = static _ => 0,
    };

    /// <summary>Returns the values of a narrowed request that are in matching rows.</summary>
    public IEnumerable<SeriesRows> Filter(IEnumerable<SeriesRows> fields, QueryBudget budget)
    {
        using var memory = new BatchMemory(budget);
        (var picked, List<int> rows) = (new BatchBuffer(columnCount: 1, memory), []);
        foreach (SeriesRows values in fields)
        {
            rows.Clear();
            ReadOnlySpan<long> timesNs = values.Rows.TimesNs;
            foreach (long timeNs in Between(values.Series, timesNs[0], timesNs[^1]))
            {
                if (timesNs.BinarySearch(timeNs) is >= 0 and int row)
                {
                    rows.Add(row);
                }
            }

            if (rows.Count > 0)
            {
                yield return values with { Rows = picked.Gather(values.Rows, CollectionsMarshal.AsSpan(rows)) };
            }
        }
    }

    private static bool IsNeeded(in ColumnVector values, int row, ValueFilter needed)
    {
        if (values.TypeAt(row) != FieldType.Text)
        {
            return needed.Contains(values.NumberAt(row));
        }

        foreach (byte[] tagged in needed.Encoded)
        {
            if (values.TextAt(row).SequenceEqual(tagged.AsSpan(1)))
            {
                return true;
            }
        }

        return false;
    }

    private ReadOnlySpan<long> Between(SourceSeries series, long minNs, long maxNs)
    {
        ReadOnlySpan<long> timesNs = CollectionsMarshal.AsSpan(_timesNs[series]);
        return timesNs[timesNs.CountBefore(minNs)..timesNs.CountUpTo(maxNs)];
    }
}
