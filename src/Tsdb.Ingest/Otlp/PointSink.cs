using System.Runtime.CompilerServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Resolves the series of decoded points and forwards their samples. Not thread-safe; reused.</summary>
/// <param name="sink">Receives samples and rejections.</param>
/// <param name="tree">The series cache.</param>
/// <param name="creator">Resolves uncached series.</param>
/// <param name="totals">Accumulates deltas.</param>
/// <param name="collisions">Keeps the streams of a series apart.</param>
internal sealed class PointSink(SampleSink sink, SeriesTree tree, SeriesCreator creator, DeltaTotals totals, StreamCollisions collisions)
{
    private readonly PointExemplars _exemplars = new(sink, creator);

    // Separate cursors, because the points of one metric may arrive in several parts, each after different metrics.
    private SeriesHandleCursor _nodes;
    private SeriesHandleCursor _series;
    private StreamId _stream; // of the point whose series were found last, without its scope

    /// <summary>Creates series that are not known yet.</summary>
    public SeriesCreator Creator => creator;

    /// <summary>The number of points rejected since <see cref="Begin"/>.</summary>
    public long RejectedPoints { get; private set; }

    /// <summary>The newest timestamp accepted since this was last set.</summary>
    public long NewestMs { get; set; }

    /// <summary>The <see cref="StreamId.Scope"/> of the points that follow.</summary>
    public uint Scope { get; set; }

    /// <summary>Set if the last point was not taken, and is to be read again as <see cref="MetricContext.Separated"/>. The caller resets it.</summary>
    public Separation NeededSeparation { get; set; }

    /// <summary>Begins a request of the given size.</summary>
    public void Begin(int messageBytes, SeparateSeries stored)
    {
        (RejectedPoints, NeededSeparation) = (0, Separation.None);
        creator.Begin(messageBytes);
        totals.Begin();
        collisions.Begin(stored);
    }

    /// <summary>Appends samples and deltas if many have accumulated.</summary>
    public void AppendIfLarge()
    {
        totals.FlushIfLarge();
        sink.AppendIfLarge();
    }

    /// <summary>Resets the cursors, so that an idle session does not keep a cache generation alive.</summary>
    public void ReleaseCursors()
    {
        _nodes = default;
        _series = default;
    }

    /// <summary>Finds or creates the tree node for the bytes.</summary>
    public ulong Node(ReadOnlySpan<byte> bytes, ulong parent, out bool isNew) => tree.Node(bytes, parent, ref _nodes, out isNew);

    /// <summary>The attributes of the predicted next point under a node; empty if there is no prediction.</summary>
    public ReadOnlySpan<byte> ExpectedAttributes(ulong node) => SeriesTree.ExpectedAttributes(node, _series);

    /// <summary>Looks up the cached <c>target_info</c> series of a resource; the result is empty if it has none.</summary>
    public bool TryFindInfo(ulong node, out ReadOnlySpan<SeriesHandle> series) => tree.TryFindSeries([], node, ref _nodes, out series, out _);

    /// <summary>Remembers the series for <see cref="TryFindInfo"/>.</summary>
    public void RememberInfo(ulong node, ReadOnlySpan<SeriesHandle> series) => tree.AddSeries([], node, series, stream: default);

    /// <summary>Looks up the cached series of a point. Delta series are not cached, because reading their totals requires their labels.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryFindSeries(in MetricContext context, in PointFields point, ulong node, out ReadOnlySpan<SeriesHandle> series)
    {
        series = default;
        return context.Metric.Temporality != Temporality.Delta && tree.TryFindSeries(point.Attributes, node, ref _series, out series, out _stream);
    }

    /// <summary>Remembers the series of the point that <see cref="Creator"/> began last, for <see cref="TryFindSeries"/>.</summary>
    public void RememberSeries(in MetricContext context, in PointFields point, ulong node, ReadOnlySpan<SeriesHandle> series)
    {
        _stream = creator.Stream;
        if (context.Metric.Temporality != Temporality.Delta && context.Metric.Kind != MetricKind.Summary)
        {
            tree.AddSeries(point.Attributes, node, series, _stream);
        }
    }

    /// <summary>Adds a single-sample point, whose series has the metric's name; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, in PointFields point, uint attributeTag, double value)
    {
        if (TryFindSeries(context, point, context.Node, out ReadOnlySpan<SeriesHandle> known))
        {
            return TryTakeCumulative(context, point, attributeTag, known[0], value);
        }

        bool isRead = TryCreate(context, point, attributeTag, out SeriesHandle? created);
        return created is not { } series ? isRead
            : context.Metric.Temporality == Temporality.Delta ? TryTakeDelta(context, point, attributeTag, series, value)
            : TryTakeCumulative(context, point, attributeTag, series, value);
    }

    /// <summary>Adds a native histogram point; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, in PointFields point, uint attributeTag, IntegerHistogram histogram)
    {
        SeriesHandle? series = TryFindSeries(context, point, context.Node, out ReadOnlySpan<SeriesHandle> found) ? found[0] : null;
        bool isRead = series is not null || TryCreate(context, point, attributeTag, out series);
        if (series is not { } known || !Admits(context, point, attributeTag, known, histogram.Count))
        {
            return isRead;
        }

        if (context.Metric.Temporality == Temporality.Delta)
        {
            totals.Add(_stream with { Scope = Scope }, point, known, histogram);
        }
        else
        {
            AddStarts(context, point, [known], histogram);
            sink.Add(known, point.TimeMs, histogram);
        }

        return point.Exemplars.IsEmpty || _exemplars.TryTake(context, point, attributeTag);
    }

    /// <summary>Adds a point with one sample per series; returns false if it is malformed.</summary>
    /// <param name="context">The metric.</param>
    /// <param name="point">The point.</param>
    /// <param name="attributeTag">The tag of its attributes.</param>
    /// <param name="series">The series.</param>
    /// <param name="values">One value per series.</param>
    /// <param name="bounds">The upper bounds of a histogram's buckets but the last, 8 bytes each: its exemplars belong to the buckets.</param>
    public bool TryTake(
        in MetricContext context,
        in PointFields point,
        uint attributeTag,
        ReadOnlySpan<SeriesHandle> series,
        ReadOnlySpan<double> values,
        ReadOnlySpan<byte> bounds)
    {
        // The count series represents the whole point, since points with other bounds or quantiles share it.
        int count = context.Metric.Kind == MetricKind.Summary ? 0 : (bounds.Length / sizeof(double)) + 1;
        if (!IsAddable(context, point, attributeTag, values) || !Admits(context, point, attributeTag, series[count], values[count], isCount: true))
        {
            return true;
        }

        if (context.Metric.Temporality != Temporality.Delta)
        {
            AddStarts(context, point, series);
            sink.Add(series, point.TimeMs, values);
        }
        else
        {
            totals.Add(_stream with { Scope = Scope }, point, series, values);
        }

        return point.Exemplars.IsEmpty || _exemplars.TryTakeByBucket(context, point, attributeTag, bounds);
    }

    /// <summary>Rejects a point.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // a PointText is large, and the caller would clear the stack for it at every point
    public void Reject(in MetricContext context, in PointFields point, uint attributeTag, SeriesFault fault)
    {
        RejectedPoints++;
        sink.Reject(new PointText(creator, context, point.Attributes, attributeTag), fault, samples: 1);
    }

    /// <summary>Rejects all points of a metric.</summary>
    public void Reject(in MetricContext context, SeriesFault fault, int points)
    {
        RejectedPoints += points;
        sink.Reject(new MetricText(context.Metric.Name), fault, points);
    }

    // Creates the only series of a point; returns false if the point is malformed. If the series is rejected, so is the point, and series is null.
    private bool TryCreate(in MetricContext context, in PointFields point, uint attributeTag, out SeriesHandle? series)
    {
        series = null;
        if (!creator.TryBegin(context, point.Attributes, attributeTag))
        {
            return false;
        }

        SeriesFault fault = creator.Resolve([], [], "", out SeriesHandle created);
        if (fault != SeriesFault.None)
        {
            Reject(context, point, attributeTag, fault);
            return true;
        }

        RememberSeries(context, point, context.Node, new ReadOnlySpan<SeriesHandle>(in created));
        series = created;
        return true;
    }

    private bool TryTakeCumulative(in MetricContext context, in PointFields point, uint attributeTag, SeriesHandle series, double value)
    {
        if (!Admits(context, point, attributeTag, series, context.Metric.Kind == MetricKind.Counter ? value : double.NaN))
        {
            return true;
        }

        AddStarts(context, point, [series]);
        sink.Add(series, point.TimeMs, value);
        return point.Exemplars.IsEmpty || _exemplars.TryTake(context, point, attributeTag);
    }

    private bool TryTakeDelta(in MetricContext context, in PointFields point, uint attributeTag, SeriesHandle series, double value)
    {
        if (!IsAddable(context, point, attributeTag, [value]) || !Admits(context, point, attributeTag, series, total: double.NaN))
        {
            return true;
        }

        totals.Add(_stream with { Scope = Scope }, point, [series], [value]);
        return point.Exemplars.IsEmpty || _exemplars.TryTake(context, point, attributeTag);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddStarts(in MetricContext context, in PointFields point, scoped ReadOnlySpan<SeriesHandle> series, IntegerHistogram? histogram = null)
    {
        if (sink.Starts is null || point.IsStale || context.Metric.Kind is MetricKind.Gauge or MetricKind.UpDownCounter)
        {
            return;
        }

        // The quantiles of a summary, which follow its count and sum, are not cumulative.
        foreach (SeriesHandle total in context.Metric.Kind == MetricKind.Summary ? series[..2] : series)
        {
            sink.AddStart(total, point.StartMs, point.TimeMs, histogram);
        }
    }

    // A NaN or infinity would stay in the total permanently, and rate treats a decreasing counter as a reset.
    private bool IsAddable(in MetricContext context, in PointFields point, uint attributeTag, scoped ReadOnlySpan<double> values)
    {
        foreach (double value in context.Metric.Temporality == Temporality.Delta && !point.IsStale ? values : [])
        {
            if (!double.IsFinite(value) || (value < 0 && context.Metric.Kind == MetricKind.Counter))
            {
                Reject(context, point, attributeTag, SeriesFault.InvalidDelta);
                return false;
            }
        }

        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsCumulative(in MetricContext context) => context.Metric.Temporality != Temporality.Delta && context.Metric.Kind != MetricKind.Gauge;

    // isCount is true if the series is the _count of a point that has several.
    private bool Admits(in MetricContext context, in PointFields point, uint attributeTag, SeriesHandle series, double total, bool isCount = false)
    {
        long timeMs = point.TimeMs;
        SeriesFault fault = point.TimeNs == 0 ? SeriesFault.MissingTime : sink.CheckTime(timeMs);
        if (fault != SeriesFault.None)
        {
            Reject(context, point, attributeTag, fault);
            return false;
        }

        StreamId owner = StreamCollisions.OwnerOf(context, new StreamId(_stream.Resource, _stream.Point, Scope));
        bool isOwner = !series.IsStored() || collisions.TryRenew(series, owner, timeMs, point.StartNs, (float)total, IsCumulative(context));
        if (!isOwner && !TryClaim(context, point, attributeTag, series, (float)total, isCount))
        {
            return false;
        }

        NewestMs = Math.Max(NewestMs, timeMs);
        return true;
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // for the same reason as Reject
    private bool TryClaim(in MetricContext context, in PointFields point, uint attributeTag, SeriesHandle series, float total, bool isCount)
    {
        StreamId stream = _stream with { Scope = Scope };
        NeededSeparation = collisions.FindSeparation(context, point, attributeTag, series, stream, isCount ? "_count"u8 : []);
        if (NeededSeparation != Separation.None || point.IsStale)
        {
            return NeededSeparation == Separation.None;
        }

        var claim = new StreamPoint { Stream = stream, TimeMs = point.TimeMs, StartNs = point.StartNs, Total = total, IsCumulative = IsCumulative(context) };
        SeriesFault fault = collisions.Claim(context, claim, series, out Separation needed);
        if (fault != SeriesFault.None)
        {
            collisions.Describe(new PointText(creator, context, point.Attributes, attributeTag), fault);
            Reject(context, point, attributeTag, fault);
        }

        NeededSeparation = needed;
        return fault == SeriesFault.None && needed == Separation.None;
    }

    private readonly ref struct PointText(SeriesCreator creator, MetricContext context, ReadOnlySpan<byte> attributes, uint attributeTag) : ISeriesLabels
    {
        private readonly SeriesCreator _creator = creator;
        private readonly MetricContext _context = context;
        private readonly ReadOnlySpan<byte> _attributes = attributes;
        private readonly uint _attributeTag = attributeTag;

        public void AddTo(SeriesText text)
        {
            if (_creator.TryBegin(_context, _attributes, _attributeTag))
            {
                _creator.AddTo(text);
            }
        }
    }

    private readonly ref struct MetricText(ReadOnlySpan<byte> name) : ISeriesLabels
    {
        private readonly ReadOnlySpan<byte> _name = name;

        public void AddTo(SeriesText text) => text.Add(LabelNames.MetricNameUtf8, _name);
    }
}
