using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Distributed;

/// <summary>A subexpression for a shard group to evaluate, with everything of the query that its result depends on.</summary>
/// <param name="QueryText">The whole query, so that annotations have the right positions.</param>
/// <param name="Span">The subexpression.</param>
/// <param name="Grid">Its steps.</param>
internal sealed record PartRequest(string QueryText, TextSpan Span, StepGrid Grid)
{
    private const byte Version = 1; // of the request and of its result

    /// <inheritdoc cref="QueryContext.QueryGrid"/>
    public required StepGrid QueryGrid { get; init; }

    /// <inheritdoc cref="QueryContext.QueryEnd"/>
    public required QueryTime QueryEnd { get; init; }

    /// <inheritdoc cref="QueryContext.IsRangeQuery"/>
    public required bool IsRangeQuery { get; init; }

    /// <inheritdoc cref="QueryContext.LookbackMs"/>
    public required long LookbackMs { get; init; }

    /// <inheritdoc cref="QueryContext.DefaultSubqueryStepMs"/>
    public required long DefaultSubqueryStepMs { get; init; }

    /// <inheritdoc cref="QueryContext.DetectsResets"/>
    public required bool DetectsResets { get; init; }

    /// <summary>Only the features that affect evaluation are sent; the coordinator has checked the syntax.</summary>
    public required QueryFeatures Features { get; init; }

    /// <summary>The limit of the tenant's memory on each node, and its name in errors; null for none.</summary>
    public (long MaxBytes, string Setting)? MemoryShare { get; init; }

    /// <summary>True for the state of an aggregation instead of its result.</summary>
    public bool WantsState { get; init; }

    /// <summary>True if the result includes the plan.</summary>
    public bool WantsPlan { get; init; }

    /// <summary>False to only plan the subexpression.</summary>
    public bool IsExecuted { get; init; } = true;

    /// <summary>True if the coordinator does not need the result yet. The part then gets only a fraction of the memory.</summary>
    public bool IsEarly { get; init; }

    /// <summary>The labels that the coordinator needs; null for all.</summary>
    public IReadOnlyList<string>? KeptLabels { get; init; }

    /// <summary>A hash of what determines the cost of the part, which is equal for each refresh of a dashboard.</summary>
    public int Shape => HashCode.Combine(QueryText, Span, Grid.Step, Grid.Count, IsExecuted);

    /// <summary>Creates the request for a subexpression of a query.</summary>
    public static PartRequest Of(QueryContext context, Expression expression, StepGrid grid) => new(context.QueryText, expression.Span, grid)
    {
        QueryGrid = context.QueryGrid,
        QueryEnd = context.QueryEnd,
        IsRangeQuery = context.IsRangeQuery,
        LookbackMs = context.LookbackMs,
        DefaultSubqueryStepMs = context.DefaultSubqueryStepMs,
        DetectsResets = context.DetectsResets,
        Features = context.Features,
        MemoryShare = context.MemoryShare is { IsRootForRules: false } share ? (share.MaxBytes, share.Setting) : null,
    };

    /// <exception cref="UnsupportedQueryException">The request has another version.</exception>
    public static PartRequest Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        if (reader.ReadByte() != Version)
        {
            throw new UnsupportedQueryException("The nodes of the cluster run releases that cannot share a query: complete the upgrade.");
        }

        return new PartRequest(reader.ReadString(), new TextSpan(reader.ReadInt32(), reader.ReadInt32()), ReadGrid())
        {
            QueryGrid = ReadGrid(),
            QueryEnd = ReadTime(),
            IsRangeQuery = reader.ReadBoolean(),
            LookbackMs = reader.ReadInt64(),
            DefaultSubqueryStepMs = reader.ReadInt64(),
            DetectsResets = reader.ReadBoolean(),
            Features = ReadFeatures(),
            WantsState = reader.ReadBoolean(),
            WantsPlan = reader.ReadBoolean(),
            IsExecuted = reader.ReadBoolean(),
            IsEarly = reader.ReadBoolean(),
            KeptLabels = reader.ReadBoolean() ? reader.ReadList(reader.ReadString) : null,
            MemoryShare = reader.ReadBoolean() ? (reader.ReadInt64(), reader.ReadString()) : null,
        };

        QueryFeatures ReadFeatures()
        {
            var features = new QueryFeatures { DelayedNameRemoval = reader.ReadBoolean() };
            _ = reader.ReadBoolean(); // reserved
            return features;
        }

        QueryTime ReadTime() => new(reader.ReadInt64(), reader.ReadInt32());

        StepGrid ReadGrid() => new(ReadTime(), ReadTime(), reader.ReadInt32());
    }

    public byte[] ToBytes()
    {
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        writer.Write(QueryText);
        writer.Write(Span.Start);
        writer.Write(Span.End);
        WriteGrid(Grid);
        WriteGrid(QueryGrid);
        WriteTime(QueryEnd);
        writer.Write(IsRangeQuery);
        writer.Write(LookbackMs);
        writer.Write(DefaultSubqueryStepMs);
        const bool Reserved = false;
        bool[] flags = [DetectsResets, Features.DelayedNameRemoval, Reserved, WantsState, WantsPlan, IsExecuted, IsEarly];
        Array.ForEach(flags, writer.Write);
        writer.Write(KeptLabels is not null);
        if (KeptLabels is not null)
        {
            writer.WriteList(KeptLabels, writer.Write);
        }

        writer.Write(MemoryShare is not null);
        if (MemoryShare is var (maxBytes, setting))
        {
            writer.Write(maxBytes);
            writer.Write(setting);
        }

        return bytes.ToArray();

        void WriteTime(QueryTime time)
        {
            writer.Write(time.Ms);
            writer.Write(time.FractionNs);
        }

        void WriteGrid(StepGrid grid)
        {
            WriteTime(grid.Start);
            WriteTime(grid.Step);
            writer.Write(grid.Count);
        }
    }
}
