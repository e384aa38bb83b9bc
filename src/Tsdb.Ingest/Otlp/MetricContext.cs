namespace Tsdb.Ingest.Otlp;

/// <summary>The metric being read and its resource. Borrowed from the request.</summary>
internal readonly ref struct MetricContext(ReadOnlySpan<byte> resource, MetricMessage metric, ulong node, Separation separation = default, uint scope = 0)
{
    /// <summary>The Resource message, which describes the sender.</summary>
    public readonly ReadOnlySpan<byte> Resource = resource;

    /// <summary>The metric.</summary>
    public readonly MetricMessage Metric = metric;

    /// <summary>Where the series of its points are in the <see cref="SeriesTree"/>.</summary>
    public readonly ulong Node = node;

    /// <summary>What tells the series of its points apart from those of other senders.</summary>
    public readonly Separation Separation = separation;

    /// <summary>The <see cref="StreamId.Scope"/>; set only by <see cref="Separated"/>.</summary>
    public readonly uint Scope = scope;

    /// <summary>Returns the same metric, for points that get the label <c>otel_stream</c>.</summary>
    public MetricContext Separated(ulong separateNode, Separation by, uint scopeHash) => new(Resource, Metric, separateNode, by, scopeHash);
}
