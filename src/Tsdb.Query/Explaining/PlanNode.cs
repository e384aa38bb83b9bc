namespace Tsdb.Query.Results;

/// <summary>A node of a query plan, with its expression, inputs and estimates. Complete once the query has finished.</summary>
internal sealed class PlanNode
{
    private readonly List<PlanNode> _children = [];

    internal PlanNode(string name, string expression, int steps)
    {
        Operator = name;
        Expression = expression;
        Steps = steps;
    }

    /// <summary>The PromQL function, aggregation or operator name, or "selector".</summary>
    public string Operator { get; }

    /// <summary>The part of the query it computes. Beyond 500 characters its middle is omitted, except in the root and in selectors.</summary>
    public string Expression { get; }

    /// <summary>The number of evaluation steps.</summary>
    public int Steps { get; }

    /// <summary>An upper bound on the number of output series, from the label index.</summary>
    public long EstimatedSeries { get; internal set; }

    /// <summary>The rollups read instead of raw samples, such as "rollups of 1h"; null if the node reads none.</summary>
    public string? Rollups { get; internal set; }

    /// <summary>In a sharded cluster, the shard group that evaluates this node and its inputs; null for the node that received the query.</summary>
    public string? Group { get; internal set; }

    /// <summary>The measured cost; null if the query was only planned or the node is not a vector.</summary>
    public PlanMeasurement? Measured { get; internal set; }

    /// <summary>The node's inputs.</summary>
    public IReadOnlyList<PlanNode> Children => _children;

    internal void Add(PlanNode child) => _children.Add(child);

    /// <summary>Replaces the inputs that shard groups evaluate.</summary>
    internal void SetGroups(IEnumerable<PlanNode> groups)
    {
        _children.RemoveAll(child => child.Group is not null);
        _children.AddRange(groups);
    }
}
