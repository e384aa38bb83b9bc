namespace Tsdb.Ingest.Otlp;

/// <summary>The metric being read and its resource. Borrowed from the request.</summary>
internal readonly ref struct MetricContext(ReadOnlySpan<byte> resource, MetricMessage metric, ulong node, uint? separateScope = null)
{
    /// <summary>The Resource message, which describes the sender.</summary>
    public readonly ReadOnlySpan<byte> Resource = resource;

    /// <summary>The metric.</summary>
    public readonly MetricMessage Metric = metric;

    /// <summary>Where the series of its points are in the <see cref="SeriesTree"/>.</summary>
    public readonly ulong Node = node;

    /// <summary>The <see cref="StreamId.Scope"/>, if the points get the labels that tell their sender apart from another one; otherwise null.</summary>
    public readonly uint? SeparateScope = separateScope;

    /// <summary>Returns the same metric, for points that get those labels.</summary>
    public MetricContext Separated(ulong separateNode, uint scope) => new(Resource, Metric, separateNode, scope);
}
