using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tiering.Reading;

namespace Tsdb.Storage.Selecting;

/// <summary>Iterates over the matching series as rollups. Each day is read from stored rollups or aggregated from raw samples on the fly.</summary>
internal sealed class RollupCursor : IRollupCursor
{
    private const double MinIncreaseRatio = 1.0 / 1024; // keeps more than 9 significant digits in a sum of a few thousand terms

    private readonly SourceSnapshot _snapshot;
    private readonly PartJoiner _series;
    private readonly RollupChoice _choice;
    private readonly SeriesSelection _selection;
    private readonly MissingChunks _ignored = new(new ReadingNotes()); // discards warnings for chunks that are only inspected
    private readonly MissingChunks? _missing; // null if corruption fails the read
    private readonly RollupColumns _columns;
    private readonly bool _readsResets;
    private readonly long _sampleSpanNs;
    private readonly CancellationToken _cancellationToken;
    private readonly RollupReader _reader;
    private readonly RollupBuffer _rollups;
    private readonly MergedColumnReader _samples = new();
    private readonly List<ChunkSlice> _chunks = [];
    private readonly List<RollupRows> _rows = []; // of the current series, in blocks of one resolution
    private readonly ArrayBufferWriter<byte> _labels = new(512);
    private readonly TierReader? _tier; // null if no source is tiered
    private readonly Dictionary<TimeRange, ReadAhead> _readAheads = []; // most series are read as samples in the same ranges
    private TimeRange _sampleRange; // that is being read
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private int _position = -1;
    private bool _isDisposed;

    /// <summary>Takes ownership of the snapshot and of the memory charged for the series.</summary>
    public RollupCursor(
        SourceSnapshot snapshot, PartJoiner series, RollupChoice choice, SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken)
    {
        _snapshot = snapshot;
        _series = series;
        _choice = choice;
        _selection = selection;
        _missing = selection.Notes is { } notes ? new MissingChunks(notes) : null;
        _cancellationToken = cancellationToken;
        _readsResets = wish.Columns.Has(RollupColumn.BeforeResets);
        _sampleSpanNs = GreatestCommonDivisor(wish.EdgeNs, Rollup.MaxLengthNs);
        _columns = _readsResets ? wish.Columns.With(RollupColumn.Min) : wish.Columns;
        _reader = new RollupReader(_columns);
        _rollups = new RollupBuffer(selection.Memory);
        _tier = snapshot.Tier is null ? null : new TierReader(selection, isLatestOnly: false, CoverCurrent, cancellationToken);
    }

    /// <inheritdoc/>
    public IReadOnlyList<TimeSpan> Resolutions => [.. _choice.Resolutions.Select(resolutionNs => TimeSpan.FromTicks(resolutionNs / 100))];

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => _labels.WrittenSpan;

    /// <inheritdoc/>
    public ReadOnlySpan<Rollup> Rollups => _rollups.Items;

    /// <inheritdoc/>
    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _cancellationToken.ThrowIfCancellationRequested();
        if (_position + 1 >= _series.Heads.Length)
        {
            return false;
        }

        _position++;
        SeriesPart head = _series[_series.Heads[_position]];
        _labels.ResetWrittenCount();
        _snapshot.IndexOf(head.Source).CopyLabels(head.Series, _labels);
        _rollups.Truncate(0);
        RollupDays days = _choice.Of(_labels.WrittenSpan);
        long[] resolutionNs = days.NewSources.Count == 0 ? days.ResolutionNs : WithoutNewDays(days);
        ReadDays(days, WithoutDeletions(days, resolutionNs));
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return; // the memory account must be credited once
        }

        _isDisposed = true;
        _snapshot.Dispose();
        _tier?.Dispose();
        _readAheads.Values.ToList().ForEach(readAhead => readAhead.Abandon());
        _samples.Dispose();
        _reader.Dispose();
        _rollups.Dispose();
        _selection.Memory?.Give(_series.HeldBytes);
    }

    // Switches to raw samples for days with writes that are not yet rolled up.
    private long[] WithoutNewDays(RollupDays days)
    {
        long[] resolutionNs = days.ResolutionNs;
        for (int index = _series.Heads[_position]; index >= 0; index = _series[index].Next)
        {
            SeriesPart part = _series[index];
            if (!days.NewSources.Contains(part.Source))
            {
                continue;
            }

            _chunks.Clear();
            _snapshot.CollectChunks(part.Source, part.Series, _selection.Range, _chunks, _ignored);
            foreach (ChunkSlice chunk in _chunks)
            {
                for (int day = days.IndexOf(chunk.MinTimeNs); day <= days.IndexOf(chunk.MaxTimeNs); day++)
                {
                    if (resolutionNs[day] > 0 && !days.IsExpired(day) && _snapshot.LastWriteOf(part.Source) > days.LastKnown[day])
                    {
                        resolutionNs = ReferenceEquals(resolutionNs, days.ResolutionNs) ? [.. resolutionNs] : resolutionNs;
                        resolutionNs[day] = 0;
                    }
                }
            }
        }

        return resolutionNs;
    }

    // Switches to raw samples (resolution 0) for days whose rollups contain deleted samples.
    private long[] WithoutDeletions(RollupDays days, long[] resolutionNs)
    {
        long[] without = resolutionNs;
        for (int index = _series.Heads[_position]; index >= 0; index = _series[index].Next)
        {
            if (_series[index].Source < _snapshot.FirstRollup
                || _snapshot.RowsOf(_series[index].Source, _series[index].Series) is not { Hidden: { } hidden } rows)
            {
                continue;
            }

            for (int day = 0; day < resolutionNs.Length; day++)
            {
                long start = days.DayAt(day);
                if (resolutionNs[day] == rows.Block.Meta.RollupNs && !days.IsExpired(day) && hidden.Overlaps(new TimeRange(start, start + Days.LengthNs - 1)))
                {
                    without = ReferenceEquals(without, days.ResolutionNs) ? [.. without] : without;
                    without[day] = 0;
                }
            }
        }

        return without;
    }

    // The sum of several counter resets depends on the order of addition, and the rounding error shows if the increase is small relative to it. Raw samples are
    // then used while they exist. For nonnegative values, the rollup alone can rule this out.
    private static bool IsRoundingVisible(in Rollup rollup)
    {
        double lost = rollup[RollupColumn.BeforeResets];
        return rollup[RollupColumn.Resets] > 1
            && !(rollup[RollupColumn.Min] >= 0 && rollup[RollupColumn.Last] - rollup[RollupColumn.First] + lost > lost * MinIncreaseRatio);
    }

    private static long[] WithoutRounding(RollupDays days, long[] resolutionNs, ReadOnlySpan<Rollup> rollups)
    {
        long[]? without = null;
        foreach (ref readonly Rollup rollup in rollups)
        {
            int day = days.IndexOf(rollup.EndNs);
            if (IsRoundingVisible(rollup) && !days.IsExpired(day))
            {
                without ??= [.. resolutionNs];
                without[day] = 0;
            }
        }

        return without ?? resolutionNs;
    }

    private void ReadDays(RollupDays days, long[] resolutionNs)
    {
        for (int from = 0, to; from < resolutionNs.Length; from = to)
        {
            to = from + 1;
            while (to < resolutionNs.Length && resolutionNs[to] == resolutionNs[from])
            {
                to++;
            }

            TimeRange samples = Days.SamplesOf(days.DayAt(from), days.DayAt(to - 1));
            if (resolutionNs[from] == 0)
            {
                ReadSamples(samples);
                continue;
            }

            int first = _rollups.Count;
            ReadRollups(resolutionNs[from], samples);
            if (days.IsExpired(from) && _rollups.Count > first)
            {
                _choice.NoteRollupUse(_selection.Notes);
            }

            long[] exact = _readsResets ? WithoutRounding(days, resolutionNs, _rollups.Items[first..]) : resolutionNs;
            if (exact != resolutionNs)
            {
                _rollups.Truncate(first);
                resolutionNs = exact;
                to = from;
            }
        }
    }

    private void CoverCurrent()
    {
        _readAheads.TryAdd(_sampleRange, new ReadAhead(_snapshot, _series, isLatestOnly: false));
        _readAheads[_sampleRange].Cover(_position, (_, _) => _sampleRange, _cancellationToken);
    }

    private void ReadSamples(TimeRange range)
    {
        _sampleRange = range = range.Intersect(_selection.Range);
        _chunks.Clear();
        _tier?.Reset();
        for (int index = _series.Heads[_position]; index >= 0; index = _series[index].Next)
        {
            if (_series[index].Source < _snapshot.FirstRollup)
            {
                _snapshot.CollectChunks(_series[index].Source, _series[index].Series, range, _chunks, _missing, toDecode: false, _tier);
            }
        }

        if (_missing is { Count: > 0 })
        {
            _missing.Report(Labels, range, _chunks);
        }

        int first = _rollups.Count;
        RollUp(range, splitAtResets: false);
        if (_readsResets && HasRoundingError(_rollups.Items[first..]))
        {
            _rollups.Truncate(first);
            RollUp(range, splitAtResets: true);
        }
    }

    private static bool HasRoundingError(ReadOnlySpan<Rollup> rollups)
    {
        foreach (ref readonly Rollup rollup in rollups)
        {
            if (IsRoundingVisible(rollup))
            {
                return true;
            }
        }

        return false;
    }

    private void RollUp(TimeRange range, bool splitAtResets)
    {
        _samples.Reset(_chunks, range);
        while (_samples.MoveNext())
        {
            int count = _samples.Current.Count;
            if (_values.Length < count)
            {
                _timestampsNs = new long[count];
                _values = new double[count];
            }

            _samples.Read(_timestampsNs, _values);
            ReadOnlySpan<long> timestampsNs = _timestampsNs.AsSpan(0, count);
            ReadOnlySpan<double> values = _values.AsSpan(0, count);
            if (splitAtResets)
            {
                _rollups.AddSplittingAtResets(_sampleSpanNs, timestampsNs, values, _columns);
            }
            else
            {
                _rollups.Add(_sampleSpanNs, timestampsNs, values, _columns);
            }
        }
    }

    private void ReadRollups(long lengthNs, TimeRange samples)
    {
        _series.FindRollups(_position, lengthNs, _rows);
        TimeRange wanted = _choice.IsUnaligned(lengthNs) ? samples : samples.Intersect(_selection.Range);
        _reader.Read(_rows, lengthNs, new TimeRange(wanted.MinTimeNs - 1, wanted.MaxTimeNs - lengthNs), _rollups);
    }

    private static long GreatestCommonDivisor(long left, long right) => (long)System.Numerics.BigInteger.GreatestCommonDivisor(left, right);
}
