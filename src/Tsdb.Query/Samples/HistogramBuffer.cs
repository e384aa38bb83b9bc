using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Samples;

/// <summary>The histogram samples of one series, decoded lazily and reused across series. Not thread-safe. Dispose it to release its memory.</summary>
/// <remarks>
/// Counter reset hints are recomputed, as in Prometheus' storage: a continuing counter gets NotReset and any other gets Unknown. Hints therefore do not depend
/// on the writer.
/// </remarks>
internal sealed class HistogramBuffer(QueryContext context) : IDisposable
{
    private const int BytesPerSample = 512; // per decoded histogram, excluding its counts
    private const int BytesPerEncodedByte = 9; // a 1-byte count expands to a double
    private const long MaxUncharged = 1 << 20; // bytes that may be held before they are charged to the budget

    private readonly List<long> _timestampsNs = [];
    private readonly List<Entry> _samples = [];
    private readonly List<byte> _encoded = [];
    private readonly HistogramDecoder _decoder = new();
    private Histogram? _preceding;
    private bool _areDecoded; // decoded here rather than taken from a column
    private long _charged;

    /// <summary>True if the consumer keeps no histogram beyond its series, so their memory can be reused.</summary>
    public bool AreTransient { get; set; }

    /// <summary>The number of samples.</summary>
    public int Count => _samples.Count;

    /// <summary>Their timestamps, strictly ascending.</summary>
    public ReadOnlySpan<long> TimestampsNs => CollectionsMarshal.AsSpan(_timestampsNs);

    /// <summary>A histogram.</summary>
    public Histogram this[int index]
    {
        get
        {
            ref Entry sample = ref CollectionsMarshal.AsSpan(_samples)[index];
            if (!sample.HasHint)
            {
                Histogram stored = StoredAt(index);
                stored.ResetHint = HintOf(index, stored);
                sample.HasHint = true;
            }

            return sample.Value!;
        }
    }

    public void Clear()
    {
        if (AreTransient && _areDecoded)
        {
            Reuse();
        }

        _timestampsNs.Clear();
        _samples.Clear();
        _encoded.Clear();
        _preceding = null;
        if (_charged > 0)
        {
            context.Budget.Give(0, _charged);
            _charged = 0;
        }
    }

    /// <summary>Reads every histogram of a series.</summary>
    /// <param name="reader">The series' histograms.</param>
    /// <param name="floats">The series' floats. A float at the same timestamp as a histogram is removed, because the histogram takes precedence.</param>
    /// <param name="keepsStalenessMarkers">False to omit staleness markers.</param>
    public void Load(IHistogramReader reader, SampleBuffer floats, bool keepsStalenessMarkers)
    {
        Clear();
        _areDecoded = true;
        bool followsOther = false;
        long uncharged = 0;
        while (reader.MoveNext())
        {
            ReadOnlySpan<byte> encoded = reader.Encoded;
            bool isStale = HistogramCodec.IsStalenessMarker(encoded);
            if (!isStale || keepsStalenessMarkers)
            {
                if (_samples.Count == 0 && !followsOther && !reader.Preceding.IsEmpty && !HistogramCodec.IsStalenessMarker(reader.Preceding))
                {
                    _preceding = Decode(reader.Preceding, reader.TimestampNs);
                }

                _encoded.AddRange(encoded);
                _timestampsNs.Add(reader.TimestampNs);
                _samples.Add(new Entry { End = _encoded.Count, IsStale = isStale, FollowsOther = followsOther });
                uncharged += BytesPerSample + (encoded.Length * (long)BytesPerEncodedByte);
                if (uncharged >= MaxUncharged)
                {
                    Charge(uncharged);
                    uncharged = 0;
                }
            }

            followsOther = isStale;
        }

        if (Count > 0)
        {
            context.Statistics.SamplesRead += Count;
            context.Statistics.HasReadHistograms = true;
            Charge(uncharged);
            floats.RemoveAt(TimestampsNs);
            FindFloatsBetween(floats.TimestampsNs);
        }
    }

    /// <summary>Replaces the samples with a column's histograms, timestamped with its grid.</summary>
    public void Load(SeriesColumn column, StepGrid grid)
    {
        Clear();
        _areDecoded = false;
        if (column.Histograms is not { } histograms)
        {
            return;
        }

        PresenceBitmap presence = column.Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (histograms[step] is { } histogram)
            {
                // Steps are farther apart than samples, so NotReset hints no longer apply.
                bool isGauge = histogram.ResetHint == CounterResetHint.Gauge;
                _timestampsNs.Add(grid.TimeNs(step));
                _samples.Add(new Entry { Value = isGauge ? histogram : histogram with { ResetHint = CounterResetHint.Unknown }, HasHint = true });
            }
        }
    }

    /// <summary>Returns true if a sample is a staleness marker.</summary>
    public bool IsStale(int index) => _samples[index].IsStale;

    /// <inheritdoc/>
    public void Dispose() => Clear();

    private void Reuse()
    {
        foreach (ref Entry sample in CollectionsMarshal.AsSpan(_samples))
        {
            if (sample.Value is { } histogram)
            {
                _decoder.Reuse(histogram);
            }
        }
    }

    private void Charge(long bytes)
    {
        context.Budget.Take(0, bytes);
        _charged += bytes; // only release what was successfully charged
    }

    private void FindFloatsBetween(ReadOnlySpan<long> floatsNs)
    {
        int next = 0;
        for (int i = 0; i < _samples.Count; i++)
        {
            int before = next;
            while (next < floatsNs.Length && floatsNs[next] < _timestampsNs[i])
            {
                next++;
            }

            if (next > before)
            {
                CollectionsMarshal.AsSpan(_samples)[i].FollowsOther = true;
            }
        }
    }

    private Histogram StoredAt(int index)
    {
        ref Entry sample = ref CollectionsMarshal.AsSpan(_samples)[index];
        int start = index == 0 ? 0 : _samples[index - 1].End;
        return sample.Value ??= Decode(CollectionsMarshal.AsSpan(_encoded)[start..sample.End], _timestampsNs[index]);
    }

    private Histogram Decode(ReadOnlySpan<byte> encoded, long timestampNs) => _decoder.TryDecode(encoded, out Histogram? histogram)
        ? histogram
        : throw new CorruptionException("a stored sample", 0, $"the {encoded.Length} bytes at time {timestampNs} are not a valid histogram");

    private CounterResetHint HintOf(int index, Histogram stored)
    {
        if (stored.ResetHint == CounterResetHint.Gauge || _samples[index].IsStale)
        {
            return stored.ResetHint;
        }

        Histogram? previous = index == 0 ? _preceding : _samples[index - 1].IsStale ? null : StoredAt(index - 1);
        bool continues = previous is not null && !_samples[index].FollowsOther
            && previous.ResetHint != CounterResetHint.Gauge && stored.ResetHint != CounterResetHint.Reset
            && stored.HasLayoutOf(previous) && !HistogramResets.IsSeenBetween(previous, stored);
        return continues ? CounterResetHint.NotReset
            : context.DetectsResets && index > 0 && previous is not null ? ToHint(HistogramResets.IsSeenBetween(previous, stored))
            : CounterResetHint.Unknown;
    }

    private static CounterResetHint ToHint(bool isReset) => isReset ? CounterResetHint.Reset : CounterResetHint.NotReset;

    private struct Entry
    {
        public int End; // of its bytes
        public bool IsStale;
        public bool FollowsOther; // directly preceded by a float or staleness marker
        public bool HasHint; // the hint has been recomputed
        public Histogram? Value; // null until decoded
    }
}
