using System.Buffers;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Infers from the index whether a chunk has a sample in a range. Not thread-safe.</summary>
/// <remarks>
/// The index has a chunk's first and last timestamp, and a hash of all. If evenly spaced timestamps have that hash, they are the chunk's. That leaves only
/// uneven chunks whose first and last sample are both outside the range or masked.
/// </remarks>
internal sealed class ChunkTimes
{
    private const int MaxRemembered = 1 << 14;

    private readonly Dictionary<TimestampColumn, bool> _isEven = [];

    /// <summary>Returns whether a column has a timestamp that is in a range and not hidden, or null if only its chunk can tell.</summary>
    public bool? HasAny(in TimestampColumn column, TimeRange range, HiddenTimes? hidden)
    {
        var held = new TimeRange(column.MinTimeNs, column.MaxTimeNs);
        TimeRange wanted = held.Intersect(range);
        if (wanted.IsEmpty || hidden?.Covers(wanted) == true)
        {
            return false;
        }

        if (IsVisible(held.MinTimeNs, range, hidden) || IsVisible(held.MaxTimeNs, range, hidden))
        {
            return true;
        }

        if (column.Count <= 2)
        {
            return false;
        }

        ulong stepNs = unchecked((ulong)(held.MaxTimeNs - held.MinTimeNs)) / (ulong)(column.Count - 1);
        if (!IsEven(column, stepNs))
        {
            return null;
        }

        Int128 nextNs = FirstAfter((Int128)wanted.MinTimeNs - 1, held.MinTimeNs, stepNs);
        foreach (TimeRange gap in hidden is null ? [] : hidden.Within(wanted))
        {
            if (nextNs >= gap.MinTimeNs && nextNs <= gap.MaxTimeNs)
            {
                nextNs = FirstAfter(gap.MaxTimeNs, held.MinTimeNs, stepNs);
            }
        }

        return nextNs <= wanted.MaxTimeNs;
    }

    private static bool IsVisible(long timestampNs, TimeRange range, HiddenTimes? hidden) =>
        range.Contains(timestampNs) && hidden?.Contains(timestampNs) != true;

    // The time must be at least firstNs - 1.
    private static Int128 FirstAfter(Int128 timeNs, long firstNs, ulong stepNs) => firstNs + ((timeNs - firstNs + stepNs) / stepNs * stepNs);

    private bool IsEven(in TimestampColumn column, ulong stepNs)
    {
        if (stepNs == 0 || unchecked(column.MinTimeNs + ((long)stepNs * (column.Count - 1))) != column.MaxTimeNs)
        {
            return false;
        }

        if (!_isEven.TryGetValue(column, out bool isEven))
        {
            long[] timestampsNs = ArrayPool<long>.Shared.Rent(column.Count);
            for (int i = 0; i < column.Count; i++)
            {
                timestampsNs[i] = unchecked(column.MinTimeNs + ((long)stepNs * i));
            }

            isEven = TimestampColumn.Of(timestampsNs.AsSpan(0, column.Count)) == column;
            ArrayPool<long>.Shared.Return(timestampsNs);
            if (_isEven.Count == MaxRemembered)
            {
                _isEven.Clear();
            }

            _isEven.Add(column, isEven);
        }

        return isEven;
    }
}
