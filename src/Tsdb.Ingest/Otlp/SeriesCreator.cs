using System.IO.Hashing;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Builds the labels of uncached points and resolves their series in the engine. Not thread-safe; reused.</summary>
/// <param name="sink">Finds and creates series.</param>
/// <param name="checker">Checks the labels.</param>
/// <param name="totals">Registers series that receive deltas.</param>
/// <param name="options">How names are translated.</param>
internal sealed class SeriesCreator(SampleSink sink, LabelChecker checker, DeltaTotals totals, OtlpOptions options)
{
    private readonly AttributeReader _attributes = new();
    private readonly ResourceLabels _resource = new(options);
    private readonly LabelList _labels = new();
    private readonly ScopeLabels _scope = new();
    private ulong _metricNode; // of the metric that the next two belong to
    private ulong _metricHash;
    private byte[] _name = [];
    private bool _isDelta;
    private SeriesFault _fault; // applies to all series of the current point
    private long _labelBudget; // bytes of labels that the request may still build

    /// <summary>The stream of the current point, without its scope.</summary>
    public StreamId Stream { get; private set; }

    /// <summary>Begins a request of the given size.</summary>
    public void Begin(int messageBytes) => _labelBudget = Math.Max(OtlpLimits.MinLabelBytes, (long)OtlpLimits.MaxLabelExpansion * messageBytes);

    /// <summary>Begins the points of a resource, which is read only if one of them needs labels.</summary>
    public void BeginResource() => _resource.Invalidate();

    /// <summary>Begins the points of a scope that becomes labels; false if it is malformed.</summary>
    public bool TryBeginScope(in ScopeMessage scope) => _scope.TryRead(scope, _resource);

    /// <summary>Builds the labels shared by all series of a point; returns false if the point or its resource is malformed.</summary>
    /// <param name="context">The metric.</param>
    /// <param name="attributes">The fields of the point's attributes.</param>
    /// <param name="attributeTag">Their tag.</param>
    public bool TryBegin(in MetricContext context, ReadOnlySpan<byte> attributes, uint attributeTag)
    {
        _labels.Clear();
        if (!_resource.TryRead(context.Resource) || _attributes.Read(attributes, attributeTag) is not { } pairs)
        {
            return false;
        }

        if (context.Node != _metricNode)
        {
            _metricNode = context.Node;
            _name = FamilyOf(context.Metric);
            _metricHash = XxHash3.HashToUInt64(context.Metric.Name, (long)XxHash3.HashToUInt64(context.Metric.Unit, (long)context.Metric.Kind));
        }

        _fault = _attributes.IsOverLimit || _resource.IsOverLimit || _scope.IsOverLimit || IsOverLimit(context.Metric) ? SeriesFault.AttributesTooLarge
            : _labelBudget < 0 ? SeriesFault.TooManyLabelBytes
            : SeriesFault.None;
        if (_fault != SeriesFault.None)
        {
            return true;
        }

        foreach ((byte[] name, byte[] value) in pairs)
        {
            byte[] label = _resource.LabelOf(name);
            label = options.KeepCollidingAttributes && IsReserved(label, context.Metric.Kind) ? [.. "exported_"u8, .. label] : label;
            if (!LabelNames.MetricNameUtf8.SequenceEqual(label))
            {
                _labels.Join(label, value);
            }
        }

        _resource.AddTo(_labels);
        _scope.AddTo(_labels);
        if (context.Separation != Separation.None)
        {
            _resource.AddSenderTo(_labels, context.Separation, context.Scope);
        }

        _labelBudget -= _labels.SizeBytes;
        Stream = new StreamId(_resource.Hash, (uint)AttributeReader.Hash(pairs, _metricHash), Scope: 0);
        _isDelta = context.Metric.Temporality == Temporality.Delta;
        return true;
    }

    /// <summary>Returns the <see cref="ResourceLabels.MachineHash"/> of a metric's resource.</summary>
    public uint MachineOf(in MetricContext context) => _resource.TryRead(context.Resource) ? _resource.MachineHash : 0;

    /// <summary>Returns the metric family name; empty if it exceeds the limit.</summary>
    public byte[] FamilyOf(in MetricMessage metric) => IsOverLimit(metric) ? []
        : CanonicalLabels.IsValidText(metric.Name)
        ? Encoding.UTF8.GetBytes(
            MetricNames.Translate(Encoding.UTF8.GetString(metric.Name), Encoding.UTF8.GetString(metric.Unit), metric.Kind, options.Translation))
        : metric.Name.ToArray(); // invalid UTF-8, rejected later by label validation

    /// <summary>Finds or creates a series of the current point.</summary>
    /// <param name="suffix">What follows the metric's name.</param>
    /// <param name="label">The label that distinguishes the series within the point; empty for none.</param>
    /// <param name="value">Its value.</param>
    /// <param name="handle">The series.</param>
    public SeriesFault Resolve(ReadOnlySpan<byte> suffix, ReadOnlySpan<byte> label, string value, out SeriesHandle handle)
    {
        SeriesFault fault = BuildLabels(suffix, label, value, out ReadOnlySpan<byte> canonical);
        handle = default;
        fault = fault == SeriesFault.None ? sink.Resolve(canonical, out handle, out canonical) : fault;
        if (fault == SeriesFault.None && _isDelta && handle.IsStored())
        {
            totals.Register(handle, canonical);
        }

        return fault;
    }

    /// <summary>Builds the labels of a series of the current point.</summary>
    /// <param name="suffix">What follows the metric's name.</param>
    /// <param name="label">The label that distinguishes the series within the point; empty for none.</param>
    /// <param name="value">Its value.</param>
    /// <param name="canonical">The labels, valid until the next call.</param>
    public SeriesFault BuildLabels(ReadOnlySpan<byte> suffix, ReadOnlySpan<byte> label, string value, out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        if (_fault != SeriesFault.None || _name.Length == 0)
        {
            return _fault != SeriesFault.None ? _fault : SeriesFault.EmptyMetricName;
        }

        _labelBudget -= _name.Length + _labels.SizeBytes;
        if (_labelBudget < 0)
        {
            return SeriesFault.TooManyLabelBytes;
        }

        checker.Begin();
        SeriesFault fault = checker.Add(LabelNames.MetricNameUtf8, [.. _name, .. suffix]);
        if (fault == SeriesFault.None && !label.IsEmpty)
        {
            fault = checker.Add(label, Encoding.UTF8.GetBytes(value));
        }

        return fault == SeriesFault.None ? AddShared(label, out canonical) : fault;
    }

    /// <summary>Finds or creates the <c>target_info</c> series of a resource; returns false if the resource is malformed.</summary>
    /// <param name="resource">The resource.</param>
    /// <param name="series">The series; null if it is not needed or exceeds a limit.</param>
    public bool TryResolveInfo(ReadOnlySpan<byte> resource, out SeriesHandle? series)
    {
        series = null;
        if (!_resource.TryRead(resource))
        {
            return false;
        }

        if (_resource.TryDescribe(_labels))
        {
            checker.Begin();
            if (checker.Add(LabelNames.MetricNameUtf8, "target_info"u8) == SeriesFault.None
                && AddShared(LabelNames.MetricNameUtf8, out ReadOnlySpan<byte> canonical) == SeriesFault.None
                && sink.Resolve(canonical, out SeriesHandle found) == SeriesFault.None)
            {
                series = found;
            }
        }

        return true;
    }

    /// <summary>Formats the current point for an error message.</summary>
    public void AddTo(SeriesText text)
    {
        text.Add(LabelNames.MetricNameUtf8, _name);
        foreach ((byte[] name, ArraySegment<byte> value) in _labels.Items)
        {
            text.Add(name, value);
        }
    }

    private static bool IsOverLimit(in MetricMessage metric) => metric.Name.Length + metric.Unit.Length > OtlpLimits.MaxAttributeBytes;

    private bool IsReserved(ReadOnlySpan<byte> label, MetricKind kind) => _resource.Replaces(label) || label.SequenceEqual(LabelNames.MetricNameUtf8)
        || (kind == MetricKind.Histogram && label.SequenceEqual("le"u8)) || (kind == MetricKind.Summary && label.SequenceEqual("quantile"u8));

    // Adds the point's shared labels, except the one that this series already has.
    private SeriesFault AddShared(ReadOnlySpan<byte> except, out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        foreach ((byte[] name, ArraySegment<byte> value) in _labels.Items)
        {
            SeriesFault fault = !except.IsEmpty && except.SequenceEqual(name) ? SeriesFault.None : checker.Add(name, value);
            if (fault != SeriesFault.None)
            {
                return fault;
            }
        }

        return checker.Finish(out canonical);
    }
}
