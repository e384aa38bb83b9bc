using System.Runtime.CompilerServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Rollups;

/// <summary>A reusable buffer for the rollups of one series. Not thread-safe. Dispose it to release its memory.</summary>
/// <param name="memory">The memory account to charge, if any.</param>
internal sealed class RollupBuffer(IMemoryAccount? memory) : IDisposable
{
    private const int InitialCapacity = 64;

    private Rollup[] _rollups = [];

    public int Count { get; private set; }

    /// <summary>The rollups, in the order of time.</summary>
    public Span<Rollup> Items => _rollups.AsSpan(0, Count);

    public void Truncate(int count) => Count = count;

    /// <summary>Adds a rollup.</summary>
    public void Add(in Rollup rollup)
    {
        if (Count == _rollups.Length)
        {
            int capacity = Math.Max(InitialCapacity, Count * 2);
            memory?.Take((long)capacity * Unsafe.SizeOf<Rollup>());
            Array.Resize(ref _rollups, capacity);
            memory?.Give((long)Count * Unsafe.SizeOf<Rollup>());
        }

        _rollups[Count++] = rollup;
    }

    /// <summary>Aggregates samples into the last rollup if they fall in its interval, otherwise into new rollups.</summary>
    /// <param name="lengthNs">The rollup interval.</param>
    /// <param name="timestampsNs">The samples' timestamps, ascending.</param>
    /// <param name="values">Their values.</param>
    /// <param name="columns">The columns to compute.</param>
    public void Add(long lengthNs, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, RollupColumns columns)
    {
        while (!values.IsEmpty)
        {
            long startNs = Rollup.StartOf(timestampsNs[0], lengthNs);
            if (!IsLast(startNs, lengthNs))
            {
                Add(new Rollup(startNs, lengthNs));
            }

            ref Rollup last = ref _rollups[Count - 1];
            int count = ChunkLayer.LowerBound(timestampsNs, Timestamps.AddSaturating(last.EndNs, 1));
            last.Add(timestampsNs[..count], values[..count], columns);
            Count -= last[RollupColumn.Count] == 0 ? 1 : 0; // staleness markers do not count as samples
            timestampsNs = timestampsNs[count..];
            values = values[count..];
        }
    }

    /// <summary>Aggregates samples, but also starts a new rollup at an interval's second counter reset, to preserve the order of resets.</summary>
    public void AddSplittingAtResets(long lengthNs, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, RollupColumns columns)
    {
        for (int i = 0; i < values.Length; i++)
        {
            long startNs = Rollup.StartOf(timestampsNs[i], lengthNs);
            if (IsLast(startNs, lengthNs) && _rollups[Count - 1][RollupColumn.Resets] > 0 && values[i] < _rollups[Count - 1][RollupColumn.Last])
            {
                Add(new Rollup(startNs, lengthNs));
            }

            Add(lengthNs, timestampsNs.Slice(i, 1), values.Slice(i, 1), columns);
        }
    }

    private bool IsLast(long startNs, long lengthNs) => Count > 0 && _rollups[Count - 1].StartNs == startNs && _rollups[Count - 1].LengthNs == lengthNs;

    /// <inheritdoc/>
    public void Dispose()
    {
        memory?.Give((long)_rollups.Length * Unsafe.SizeOf<Rollup>());
        _rollups = [];
        Count = 0;
    }
}
