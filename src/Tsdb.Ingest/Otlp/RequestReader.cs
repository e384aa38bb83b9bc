using System.Runtime.CompilerServices;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message ExportMetricsServiceRequest. Not thread-safe; reused from request to request.</summary>
/// <remarks>
/// Fields: ExportMetricsServiceRequest 1 ResourceMetrics; ResourceMetrics 1 Resource, 2 ScopeMetrics; ScopeMetrics 2 Metric. The scope becomes labels
/// only if the options say so, as in Prometheus. Source: opentelemetry-proto, collector/metrics/v1/metrics_service.proto.
/// </remarks>
/// <param name="points">Receives the points.</param>
/// <param name="sink">Receives metadata.</param>
/// <param name="options">How metrics become series.</param>
internal sealed class RequestReader(PointSink points, SampleSink sink, OtlpOptions options)
{
    private const uint LengthDelimited = 2;
    private const uint ResourceMetricsTag = (1 << 3) | LengthDelimited;
    private const uint ResourceTag = (1 << 3) | LengthDelimited;
    private const uint ScopeMetricsTag = (2 << 3) | LengthDelimited;
    private const uint MetricTag = (2 << 3) | LengthDelimited;

    /// <summary>The sibling offset of a resource's <c>target_info</c> node.</summary>
    private const ulong InfoSibling = SeriesTree.Siblings - 1;

    /// <summary>The sibling offset of the parent of a metric's separate series.</summary>
    private const ulong SeparateSibling = 1;

    /// <summary>The parent of the nodes for request labels: a sibling of the root, so that no resource can have their key.</summary>
    private const ulong LabelsParent = 1;

    private readonly NumberPoints _numbers = new(points);
    private readonly HistogramPoints _histograms = new(points);
    private readonly CustomBucketPoints _customBuckets = new(points);
    private readonly ExponentialPoints _exponentials = new(points);
    private readonly SummaryPoints _summaries = new(points);
    private readonly ScatteredField _heads = new();
    private ulong _root; // the parent of the request's resources

    /// <summary>Reads a message into the sink; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="labelsKey">The <see cref="RequestLabels.Key"/> of the request.</param>
    /// <param name="position">The final offset; on failure, just past the malformed field.</param>
    public bool TryRead(ReadOnlySpan<byte> message, ReadOnlySpan<byte> labelsKey, out int position)
    {
        _root = labelsKey.IsEmpty ? 0 : points.Node(labelsKey, LabelsParent, out _);
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag)
                && (tag == ResourceMetricsTag ? reader.TryReadBytes(out ReadOnlySpan<byte> metrics) && TryTakeResource(metrics) : reader.TrySkip(tag));
        }

        position = reader.Position;
        points.ReleaseCursors();
        return isRead;
    }

    private bool TryTakeResource(ReadOnlySpan<byte> message)
    {
        // Known senders put the resource first, but protobuf does not guarantee it.
        ReadOnlySpan<byte> resource = default;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && (tag == ResourceTag ? reader.TryReadBytes(out resource) : reader.TrySkip(tag));
        }

        points.NewestMs = 0;
        points.Creator.BeginResource();
        ulong node = points.Node(resource, _root, out _);
        reader = new ProtobufReader(message);
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag)
                && (tag == ScopeMetricsTag ? reader.TryReadBytes(out ReadOnlySpan<byte> scope) && TryTakeScope(scope, resource, node) : reader.TrySkip(tag));
        }

        return isRead && (points.NewestMs == 0 || TryTakeInfo(resource, node + InfoSibling));
    }

    private bool TryTakeScope(ReadOnlySpan<byte> message, ReadOnlySpan<byte> resource, ulong resourceNode)
    {
        ScopeMessage scope = default;
        if (!scope.TryRead(message) || (options.PromoteScopeMetadata && !points.Creator.TryBeginScope(scope)))
        {
            return false;
        }

        points.Scope = scope.Hash;
        ulong node = options.PromoteScopeMetadata
            ? points.Node(scope.SchemaUrl, points.Node(scope.Fields, resourceNode, out _), out _)
            : resourceNode;
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag)
                && (tag == MetricTag ? reader.TryReadBytes(out ReadOnlySpan<byte> metric) && TryTakeMetric(metric, resource, node) : reader.TrySkip(tag));
        }

        return isRead;
    }

    private bool TryTakeMetric(ReadOnlySpan<byte> message, ReadOnlySpan<byte> resource, ulong parent)
    {
        MetricMessage metric = default;
        if (!metric.TryRead(message, _heads))
        {
            return false;
        }

        if (metric.Kind == MetricKind.None)
        {
            return true;
        }

        ulong node = points.Node(metric.Head, parent + metric.Siblings, out bool isNew);
        if (isNew)
        {
            SetMetadata(metric);
        }

        var context = new MetricContext(resource, metric, node);
        return metric.Temporality == Temporality.Unspecified ? TryRejectPoints(context, SeriesFault.UnknownTemporality) : TryTakePoints(context);
    }

    private void SetMetadata(in MetricMessage metric)
    {
        MetricType type = metric.Kind switch
        {
            MetricKind.Counter => MetricType.Counter,
            MetricKind.Histogram or MetricKind.ExponentialHistogram => MetricType.Histogram,
            MetricKind.Summary => MetricType.Summary,
            _ => MetricType.Gauge,
        };
        byte[] family = points.Creator.FamilyOf(metric);
        if (family.Length > 0 && CanonicalLabels.IsValidText(family))
        {
            sink.SetMetadata(family, (ulong)type, metric.Description, metric.Unit);
        }
    }

    private bool TryTakePoints(in MetricContext context)
    {
        var reader = new ProtobufReader(context.Metric.Data);
        while (!reader.IsAtEnd)
        {
            if (!reader.TryReadTag(out uint tag) || (tag != MetricMessage.PointTag && !reader.TrySkip(tag)))
            {
                return false;
            }

            if (tag != MetricMessage.PointTag)
            {
                continue;
            }

            if (!reader.TryReadBytes(out ReadOnlySpan<byte> point) || !TryTakePoint(context, point))
            {
                return false;
            }

            if (points.NeededSeparation != Separation.None && !TryTakeSeparately(context, point))
            {
                return false;
            }

            points.AppendIfLarge();
        }

        return true;
    }

    private bool TryTakePoint(in MetricContext context, ReadOnlySpan<byte> point) => context.Metric.Kind switch
    {
        MetricKind.Histogram => options.ConvertHistogramsToNhcb ? _customBuckets.TryTake(context, point) : _histograms.TryTake(context, point),
        MetricKind.ExponentialHistogram => _exponentials.TryTake(context, point),
        MetricKind.Summary => _summaries.TryTake(context, point),
        _ => _numbers.TryTake(context, point),
    };

    [MethodImpl(MethodImplOptions.NoInlining)] // its context would enlarge the frame of the loop over all points
    private bool TryTakeSeparately(in MetricContext context, ReadOnlySpan<byte> point)
    {
        // The series of the machine can be in use too, by another of its processes.
        bool isRead = true;
        while (isRead && points.NeededSeparation is not Separation.None and var by)
        {
            points.NeededSeparation = Separation.None;
            ulong node = points.Node(BitConverter.GetBytes(((ulong)by << 32) | points.Scope), context.Node + SeparateSibling, out _);
            isRead = TryTakePoint(context.Separated(node, by, points.Scope), point);
        }

        return isRead;
    }

    private bool TryRejectPoints(in MetricContext context, SeriesFault fault)
    {
        int count = 0;
        var reader = new ProtobufReader(context.Metric.Data);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && reader.TrySkip(tag);
            count += tag == MetricMessage.PointTag ? 1 : 0;
        }

        if (isRead && count > 0)
        {
            points.Reject(context, fault, count);
        }

        return isRead;
    }

    // Writes the resource's target_info series at the newest timestamp of its points.
    private bool TryTakeInfo(ReadOnlySpan<byte> resource, ulong node)
    {
        if (!points.TryFindInfo(node, out ReadOnlySpan<SeriesHandle> series))
        {
            if (!points.Creator.TryResolveInfo(resource, out SeriesHandle? created))
            {
                return false;
            }

            series = created is { } info ? new[] { info } : [];
            points.RememberInfo(node, series);
        }

        if (!series.IsEmpty)
        {
            sink.AddIfAbsent(series[0], points.NewestMs, 1);
        }

        return true;
    }
}
