using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Cluster.Reading;

/// <summary>The series of all shard groups, one group after another. Blocks for each page. Not thread-safe.</summary>
/// <remarks>A long series has consecutive entries on several pages, floats first. Reading its histograms keeps its unread floats in memory.</remarks>
internal sealed class RemoteCursor : ISeriesCursor
{
    private readonly List<GroupResponse> _responses;
    private readonly IEnumerator<SeriesSamples> _entries;
    private readonly FloatReader _floats;
    private readonly HistogramReader _histograms;
    private SeriesSamples? _current;
    private SeriesSamples? _ahead; // read, but not yet assigned to a series

    /// <summary>Creates a cursor that owns the responses.</summary>
    public RemoteCursor(List<GroupResponse> responses)
        : this(responses, responses.SelectMany(response => response.ReadAll()).Select(part => part.Page))
    {
    }

    /// <summary>Creates a cursor over pages, which owns the responses that they come from.</summary>
    public RemoteCursor(List<GroupResponse> responses, IEnumerable<SeriesPage> pages)
    {
        _responses = responses;
        _entries = pages.SelectMany(page => page.Series).GetEnumerator();
        (_floats, _histograms) = (new FloatReader(this), new HistogramReader(this));
    }

    public int CountEstimate => (int)Math.Min(int.MaxValue, _responses.Sum(response => (long)response.CountEstimate));

    public ReadOnlySpan<byte> Labels => _current!.Labels.Span;

    public IColumnReader Columns => _floats;

    public IHistogramReader Histograms => _histograms;

    public bool MayHaveHistograms => _histograms.HasBegun || Peek()?.Labels == _current!.Labels;

    public bool MoveNext()
    {
        while (_current is not null && Peek()?.Labels == _current.Labels)
        {
            _ahead = null;
        }

        _floats.Reset();
        _histograms.Reset();
        _current = Peek();
        return _current is not null && TryExtend();
    }

    public void Dispose()
    {
        _entries.Dispose();
        _responses.ForEach(response => response.Dispose());
    }

    private SeriesSamples? Peek() => _ahead ??= _entries.MoveNext() ? _entries.Current : null;

    // Passes the next entry to the readers, if it belongs to the current series.
    private bool TryExtend()
    {
        if (Peek() is not { } entry || entry.Labels != _current!.Labels)
        {
            return false;
        }

        _ahead = null;
        if (entry.TimesNs.Count > 0 || entry.Summaries.Count > 0)
        {
            _floats.Entries.Enqueue(entry);
        }

        if (entry.Histograms.Count > 0)
        {
            _histograms.Add(entry);
        }

        return true;
    }

    private sealed class FloatReader(RemoteCursor cursor) : IColumnReader
    {
        private SeriesSamples _entry = new();
        private ColumnRun _run;
        private int _end; // of the floats of the entry that are in runs so far
        private int _summary; // the next one of the entry

        public Queue<SeriesSamples> Entries { get; } = [];

        public ref readonly ColumnRun Current => ref _run;

        public void Reset()
        {
            Entries.Clear();
            (_end, _summary) = (_entry.TimesNs.Count, _entry.Summaries.Count);
        }

        public bool MoveNext()
        {
            if (_end == _entry.TimesNs.Count && _summary == _entry.Summaries.Count)
            {
                if (Entries.Count == 0 && (cursor._histograms.HasBegun || !cursor.TryExtend() || Entries.Count == 0))
                {
                    return false;
                }

                (_entry, _end, _summary) = (Entries.Dequeue(), 0, 0);
            }

            int start = _end;
            SampleSummary? summary = _summary < _entry.Summaries.Count ? _entry.Summaries[_summary] : null;
            while (_end < _entry.TimesNs.Count && (summary is null || _entry.TimesNs[_end] < summary.MinTimeNs))
            {
                _end++;
            }

            _run = _end > start
                ? new(SampleKind.Float, _end - start, _entry.TimesNs[start], _entry.TimesNs[_end - 1], TimestampColumnId: 0)
                : RunOf(_entry.Summaries[_summary++]);
            return true;
        }

        public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
        {
            int start = _run.IsSummary ? throw new InvalidOperationException("BUG: a summary was read as samples.") : _end - _run.Count;
            for (int i = 0; i < _run.Count; i++)
            {
                (timestampsNs[i], values[i]) = (_entry.TimesNs[start + i], _entry.Values[start + i]);
            }
        }

        private static ColumnRun RunOf(SampleSummary summary) =>
            new(SampleKind.Float, summary.Count, summary.MinTimeNs, summary.MaxTimeNs, TimestampColumnId: 0)
            {
                Statistics = new RunStatistics(summary.Min, summary.Max, summary.Sum),
                IsSummary = true,
                AreSmallIntegers = summary.AreSmallIntegers,
            };
    }

    private sealed class HistogramReader(RemoteCursor cursor) : IHistogramReader
    {
        private readonly Queue<SeriesSamples> _entries = [];
        private SeriesSamples? _entry;
        private int _index;

        public bool HasBegun { get; private set; }

        public long TimestampNs => _entry!.HistogramTimesNs[_index];

        public ReadOnlySpan<byte> Encoded => _entry!.Histograms[_index].Span;

        public ReadOnlySpan<byte> ShadowedInteger => SeriesPages.ShadowedIntegerAt(_entry!, _index);

        public ReadOnlySpan<byte> Preceding => _entry!.Preceding.Span;

        public void Reset()
        {
            _entries.Clear();
            (_entry, HasBegun) = (null, false);
        }

        public void Add(SeriesSamples entry)
        {
            _entries.Enqueue(entry);
            HasBegun = true;
        }

        public bool MoveNext()
        {
            if (_entry is not null && ++_index < _entry.Histograms.Count)
            {
                return true;
            }

            while (_entries.Count == 0 && cursor.TryExtend())
            {
                // That entry had only floats.
            }

            _index = 0;
            return _entries.TryDequeue(out _entry);
        }

        public NativeHistogram Read() => HistogramCodec.TryRead(Encoded, out NativeHistogram? histogram)
            ? histogram
            : throw new CorruptionException("a message from another node", 0, "a histogram is malformed");
    }
}
