using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Raw;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>Reconstructs expired samples from rollups: the first, last, minimum and maximum of each interval. Not thread-safe.</summary>
/// <remarks>
/// For readers with a lookback window, the preceding sample is repeated at each step that would otherwise find none, because the series was continuous there.
/// </remarks>
internal sealed unsafe class RollupSamples : IDisposable
{
    private static readonly RollupColumns Edges = new(RollupColumn.First, RollupColumn.FirstAt, RollupColumn.Last, RollupColumn.LastAt);

    private static readonly RollupColumns All = new(
        RollupColumn.First, RollupColumn.FirstAt, RollupColumn.Last, RollupColumn.LastAt, RollupColumn.Min, RollupColumn.MinAt, RollupColumn.Max,
        RollupColumn.MaxAt);

    private readonly RollupSet _set;
    private readonly Retention.RetentionPolicy _retention;
    private readonly SourceSnapshot _snapshot;
    private readonly SeriesSelection _selection;
    private readonly RollupChoice _choice;
    private readonly RollupReader _reader;
    private readonly RollupBuffer _rollups;
    private readonly List<RollupRows> _rows = [];
    private readonly List<(long TimestampNs, double Value)> _samples = [];
    private byte* _chunk;
    private long _chunkBytes;

    /// <summary>Inspects the rollup blocks of a snapshot.</summary>
    public RollupSamples(RollupSet set, Retention.RetentionPolicy retention, SourceSnapshot snapshot, SeriesSelection selection)
    {
        _set = set;
        _retention = retention;
        _snapshot = snapshot;
        _selection = selection;
        _choice = new RollupChoice(set, retention, snapshot, Bounded(WithNextInterval(selection, snapshot), snapshot), edgeNs: 1, selection.Tenant);
        _reader = new RollupReader(selection.ReachNs > 0 ? Edges : All);
        _rollups = new RollupBuffer(selection.Memory);
    }

    /// <summary>Reads the same rollups for another thread.</summary>
    public RollupSamples Fork() => new(_set, _retention, _snapshot, _selection);

    /// <summary>Adds a series' reconstructed samples as a chunk of the lowest rank. The chunk is valid until the next call.</summary>
    /// <param name="canonicalLabels">The series.</param>
    /// <param name="series">All series.</param>
    /// <param name="position">The series' position in the result.</param>
    /// <param name="into">Receives the chunk.</param>
    public void Collect(ReadOnlySpan<byte> canonicalLabels, PartJoiner series, int position, List<ChunkSlice> into)
    {
        RollupDays days = _choice.Of(canonicalLabels);
        _rollups.Truncate(0);
        for (int day = 0; day < days.ResolutionNs.Length && days.IsExpired(day); day++)
        {
            if (days.ResolutionNs[day] > 0)
            {
                series.FindRollups(position, days.ResolutionNs[day], _rows);
                _reader.Read(_rows, days.ResolutionNs[day], new TimeRange(days.DayAt(day), days.DayAt(day) + Days.LengthNs - 1), _rollups);
            }
        }

        Gather(days.OldestKeptNs);
        if (_samples.Count > 0 && _selection.Range.Overlaps(new TimeRange(_samples[0].TimestampNs, _samples[^1].TimestampNs)))
        {
            into.Add(Encode());
            _choice.NoteRollupUse(_selection.Notes);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader.Dispose();
        _rollups.Dispose();
        NativeMemory.Free(_chunk);
        _selection.Memory?.Give(_chunkBytes + ((long)_samples.Capacity * RawChunk.SampleBytes));
        _samples.Clear();
        _samples.Capacity = 0;
        _chunk = null;
        _chunkBytes = 0;
    }

    // Whether a series continues after its last sample in the range depends on the next interval, which may be on the next day.
    private static TimeRange WithNextInterval(SeriesSelection selection, SourceSnapshot snapshot) =>
        selection.ReachNs == 0 || selection.Range.IsEmpty || snapshot.Rollups.Count == 0
            ? selection.Range
            : selection.Range with { MaxTimeNs = Timestamps.AddSaturating(selection.Range.MaxTimeNs, snapshot.Rollups.Max(block => block.Meta.RollupNs)) };

    // The choice is made day by day, and a range may be unbounded.
    private static TimeRange Bounded(TimeRange range, SourceSnapshot snapshot)
    {
        long minNs = Timestamps.AddSaturating(snapshot.Rollups.Min(block => (long?)block.Meta.Range.MinTimeNs) ?? 0, -Days.LengthNs);
        long maxNs = Timestamps.AddSaturating(snapshot.Rollups.Max(block => (long?)block.Meta.Range.MaxTimeNs) ?? 0, Days.LengthNs);
        return range.IsEmpty ? range : new(Math.Clamp(minNs, range.MinTimeNs, range.MaxTimeNs), Math.Clamp(maxNs, range.MinTimeNs, range.MaxTimeNs));
    }

    private void Gather(long oldestKeptNs)
    {
        _samples.Clear();
        long endNs = long.MinValue;
        foreach (ref readonly Rollup rollup in _rollups.Items)
        {
            bool isContinuous = rollup.StartNs == endNs;
            endNs = rollup.EndNs;
            Add(rollup.TimeNs(RollupColumn.FirstAt), rollup[RollupColumn.First], isContinuous);
            if (_selection.ReachNs == 0)
            {
                bool isMinFirst = rollup[RollupColumn.MinAt] < rollup[RollupColumn.MaxAt];
                (RollupColumn Value, RollupColumn At) min = (RollupColumn.Min, RollupColumn.MinAt);
                (RollupColumn Value, RollupColumn At) max = (RollupColumn.Max, RollupColumn.MaxAt);
                (RollupColumn Value, RollupColumn At) earlier = isMinFirst ? min : max;
                (RollupColumn Value, RollupColumn At) later = isMinFirst ? max : min;
                Add(rollup.TimeNs(earlier.At), rollup[earlier.Value], isContinuous: false);
                Add(rollup.TimeNs(later.At), rollup[later.Value], isContinuous: false);
            }

            Add(rollup.TimeNs(RollupColumn.LastAt), rollup[RollupColumn.Last], isContinuous: true);
        }

        while (_samples.Count > 0 && _samples[^1].TimestampNs >= oldestKeptNs)
        {
            _samples.RemoveAt(_samples.Count - 1);
        }
    }

    private void Add(long timestampNs, double value, bool isContinuous)
    {
        if (_samples.Count > 0)
        {
            (long lastNs, double last) = _samples[^1];
            if (isContinuous && _selection.ReachNs > 0)
            {
                Repeat(last, lastNs, timestampNs);
            }

            if (timestampNs <= lastNs)
            {
                return; // one sample can be, for example, both first and minimum
            }
        }

        Append(timestampNs, value);
    }

    // Repeats a value at each step whose lookback window contains neither the original nor an earlier repetition.
    private void Repeat(double value, long lastNs, long untilNs)
    {
        long firstStepNs = Timestamps.AddSaturating(_selection.Range.MinTimeNs, _selection.ReachNs - 1);
        long stepNs = Math.Max(_selection.StepNs, 1);
        untilNs = Math.Min(untilNs, Timestamps.AddSaturating(_selection.Range.MaxTimeNs, 1));
        while (true)
        {
            long foundUntilNs = Timestamps.AddSaturating(lastNs, _selection.ReachNs);
            long steps = foundUntilNs <= firstStepNs ? 0 : ((foundUntilNs - firstStepNs - 1) / stepNs) + 1;
            long nextNs = firstStepNs + (steps * stepNs);
            if (nextNs >= untilNs)
            {
                return;
            }

            Append(nextNs, value);
            lastNs = nextNs;
        }
    }

    // Growth is charged to the memory account, which may also abort the query.
    private void Append(long timestampNs, double value)
    {
        if (_samples.Count == _samples.Capacity)
        {
            int capacity = Math.Max(64, _samples.Count * 2);
            _selection.Memory?.Take((long)capacity * RawChunk.SampleBytes);
            _selection.Memory?.Give((long)_samples.Capacity * RawChunk.SampleBytes);
            _samples.Capacity = capacity;
        }

        _samples.Add((timestampNs, value));
    }

    private ChunkSlice Encode()
    {
        int lengthBytes = RawChunk.LengthOf(_samples.Count);
        if (lengthBytes > _chunkBytes)
        {
            long neededBytes = lengthBytes * 2L;
            _selection.Memory?.Take(neededBytes - _chunkBytes);
            _chunkBytes = neededBytes;
            _chunk = (byte*)NativeMemory.Realloc(_chunk, (nuint)neededBytes);
        }

        var chunk = new Span<byte>(_chunk, lengthBytes);
        for (int i = 0; i < _samples.Count; i++)
        {
            RawChunk.WriteAt(chunk, i, _samples[i].TimestampNs, _samples[i].Value);
        }

        return new ChunkSlice
        {
            Data = _chunk,
            LengthBytes = lengthBytes,
            Count = _samples.Count,
            Codec = ChunkCodec.Raw,
            Unit = TimeUnit.Nanoseconds,
            Kind = SampleKind.Float,
            MinTimeNs = _samples[0].TimestampNs,
            MaxTimeNs = _samples[^1].TimestampNs,
            Rank = -1,
        };
    }
}
