using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Packing;

/// <summary>Reads a group of <see cref="LooseRows"/>: decodes the series of each tag set, and joins them by time.</summary>
/// <param name="sources">The sources.</param>
/// <param name="fields">The columns.</param>
/// <param name="seriesOf">Returns the series of some consecutive tag sets, given the first and their number.</param>
/// <param name="groups">The groups.</param>
/// <param name="range">The times to read.</param>
[SuppressMessage("Design", "CA1001", Justification = "The garbage collector takes the few pooled buffers.")]
internal sealed class LooseReader(
    IReadOnlyList<LooseSource> sources, RowField[] fields, Func<int, int, ReadOnlySpan<LooseSeries>> seriesOf, List<GroupEntry> groups, TimeRange range)
    : GroupReader
{
    private const int TagSetsPrefetched = 8;

    private readonly RowColumn[] _columns = Array.ConvertAll(fields, _ => new RowColumn());
    private readonly List<int> _starts = [];
    private readonly List<long> _timesNs = [];
    private readonly List<ChunkSlice> _chunks = [];
    private readonly List<uint> _upcoming = [];

    private readonly MergedColumnReader _floats = new();
    private readonly MergedOpaqueReader _opaque = new();

    // The samples of one tag set, series after series.
    private readonly List<long> _sampleTimesNs = [];
    private readonly List<long> _sampleBits = [];
    private readonly List<(int Column, Range Samples)> _read = [];
    private int _group = -1;

    public override ReadOnlySpan<int> Starts => CollectionsMarshal.AsSpan(_starts);

    public override ReadOnlySpan<long> TimesNs => CollectionsMarshal.AsSpan(_timesNs);

    public override int MoveTo(int group)
    {
        if (group != _group)
        {
            Load(groups[group]);
            _group = group;
        }

        return _timesNs.Count;
    }

    public override RowColumn Read(int column) => _columns[column];

    private void Load(in GroupEntry group)
    {
        _starts.Clear();
        _timesNs.Clear();
        Array.ForEach(_columns, column => column.Reset(0));
        for (int i = 0; i < group.TagSetCount; i++)
        {
            if (i % TagSetsPrefetched == 0)
            {
                Prefetch(seriesOf(group.FirstTagSet + i, Math.Min(TagSetsPrefetched, group.TagSetCount - i)));
            }

            _starts.Add(_timesNs.Count);
            ReadSeries(seriesOf(group.FirstTagSet + i, 1));
            Join();
        }

        _starts.Add(_timesNs.Count);
        Array.ForEach(_columns, column => column.PadTo(_timesNs.Count));
    }

    private void Prefetch(ReadOnlySpan<LooseSeries> upcoming)
    {
        for (int source = 0; source < sources.Count && sources[source].Prefetch is { } prefetch; source++)
        {
            _upcoming.Clear();
            foreach (LooseSeries series in upcoming)
            {
                if (series.Source == source)
                {
                    _upcoming.Add(series.Series);
                }
            }

            prefetch(CollectionsMarshal.AsSpan(_upcoming));
        }
    }

    private void ReadSeries(ReadOnlySpan<LooseSeries> ofTagSet)
    {
        _sampleTimesNs.Clear();
        _sampleBits.Clear();
        _read.Clear();
        foreach (LooseSeries series in ofTagSet)
        {
            TimeRange own = sources[series.Source].RangeOf?.Invoke(series.Series).Intersect(range) ?? range;
            if (!series.Range.Overlaps(own))
            {
                continue;
            }

            (int first, bool isTyped) = (_sampleBits.Count, fields[series.Column].IsTyped);
            _chunks.Clear();
            sources[series.Source].Find(series.Series, isTyped ? SampleKind.Histogram : SampleKind.Float, own, _chunks);
            if (isTyped)
            {
                ReadOpaque(_columns[series.Column], own);
            }
            else
            {
                ReadFloats(own);
            }

            _read.Add((series.Column, first.._sampleBits.Count));
        }
    }

    private void ReadFloats(TimeRange own)
    {
        _floats.Reset(_chunks, own);
        while (_floats.MoveNext())
        {
            int first = _sampleBits.Count;
            CollectionsMarshal.SetCount(_sampleTimesNs, first + _floats.Current.Count);
            CollectionsMarshal.SetCount(_sampleBits, first + _floats.Current.Count);
            Span<double> values = MemoryMarshal.Cast<long, double>(CollectionsMarshal.AsSpan(_sampleBits)[first..]);
            _floats.Read(CollectionsMarshal.AsSpan(_sampleTimesNs)[first..], values);
        }
    }

    private void ReadOpaque(RowColumn column, TimeRange own)
    {
        _opaque.Reset(_chunks, own);
        while (_opaque.MoveNext())
        {
            ReadOnlySpan<byte> stored = _opaque.Stored;
            _sampleTimesNs.Add(_opaque.TimestampNs);
            _sampleBits.Add(column.AddEntry(stored[0], stored[1..]));
        }
    }

    private void Join()
    {
        int firstRow = _timesNs.Count;
        ReadOnlySpan<long> samplesNs = CollectionsMarshal.AsSpan(_sampleTimesNs);
        if (HaveSameTimes(samplesNs))
        {
            _timesNs.AddRange(_read is [var first, ..] ? samplesNs[first.Samples] : []);
        }
        else
        {
            SortedTimes.AddDistinct(samplesNs, _timesNs);
        }

        ReadOnlySpan<long> rowsNs = TimesNs;
        ReadOnlySpan<long> sampleBits = CollectionsMarshal.AsSpan(_sampleBits);
        foreach ((int column, Range samples) in CollectionsMarshal.AsSpan(_read))
        {
            _columns[column].PadTo(rowsNs.Length);
            Span<long> bits = _columns[column].Bits;
            Span<bool> isPresent = _columns[column].IsPresent;
            for (int sample = samples.Start.Value, row = firstRow; sample < samples.End.Value; row++)
            {
                if (rowsNs[row] == samplesNs[sample])
                {
                    (bits[row], isPresent[row]) = (sampleBits[sample++], true);
                }
            }
        }
    }

    private bool HaveSameTimes(ReadOnlySpan<long> samplesNs)
    {
        for (int i = 1; i < _read.Count; i++)
        {
            if (!samplesNs[_read[i].Samples].SequenceEqual(samplesNs[_read[0].Samples]))
            {
                return false;
            }
        }

        return true;
    }
}
