using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Samples;

/// <summary>
/// Detects that a series has the same timestamps as the previous one, as series written together do, so that timestamp-dependent work is done once.
/// </summary>
/// <remarks>
/// Stored columns are compared by id. Samples without ids, from memory or a partial column, are compared by timestamp. Timestamps are copied only once two
/// consecutive series have the same count and endpoints, so non-recurring ones cost no copy. The copy is charged until the query ends. Not thread-safe.
/// </remarks>
internal sealed class RecurringTimestamps(QueryBudget budget)
{
    private readonly TimestampColumnKey _key = new();
    private long[] _keptNs = [];
    private bool _isKept;
    private int _count;
    private long _firstNs;
    private long _lastNs;

    /// <summary>Returns true if the timestamps are known to equal those of the previous series.</summary>
    /// <param name="key">The columns they come from.</param>
    /// <param name="timestampsNs">The timestamps, ascending.</param>
    public bool Recur(TimestampColumnKey key, ReadOnlySpan<long> timestampsNs)
    {
        if (_key.Matches(key))
        {
            return true;
        }

        bool isAlike = !timestampsNs.IsEmpty && timestampsNs.Length == _count && timestampsNs[0] == _firstNs && timestampsNs[^1] == _lastNs;
        if (isAlike && _isKept && timestampsNs.SequenceEqual(_keptNs.AsSpan(0, _count)))
        {
            return true;
        }

        _key.CopyFrom(key);
        _isKept = isAlike;
        if (isAlike)
        {
            Keep(timestampsNs);
        }
        else if (!timestampsNs.IsEmpty)
        {
            (_count, _firstNs, _lastNs) = (timestampsNs.Length, timestampsNs[0], timestampsNs[^1]);
        }

        return false;
    }

    private void Keep(ReadOnlySpan<long> timestampsNs)
    {
        if (_keptNs.Length < timestampsNs.Length)
        {
            int length = Math.Max(timestampsNs.Length, _keptNs.Length * 2);
            budget.Take(0, (long)length * sizeof(long));
            _keptNs = new long[length];
        }

        timestampsNs.CopyTo(_keptNs);
    }
}
