using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Plans;

/// <summary>A node of a query's tree of operations. Its expressions refer to the columns of its inputs.</summary>
internal abstract record Plan
{
    /// <summary>The columns of its batches, in order. None occurs twice.</summary>
    public abstract IReadOnlyList<ColumnRef> Output { get; }

    public virtual IReadOnlyList<Plan> Inputs => [];

    /// <summary>Set only by the last step of the optimizer.</summary>
    public Fallback? Fallback { get; init; }

    /// <summary>Returns a copy with each input replaced.</summary>
    public virtual Plan MapInputs(Func<Plan, Plan> map) => this;

    public IEnumerable<Plan> SelfAndDescendants()
    {
        for (var pending = new Stack<Plan>([this]); pending.TryPop(out Plan? plan);)
        {
            yield return plan;
            foreach (Plan input in plan.Inputs)
            {
                pending.Push(input);
            }
        }
    }
}

/// <summary>Another way to get the rows of a node that holds one of its inputs: in bounded memory, from scans in the order of time.</summary>
/// <param name="Plan">A plan with the same columns.</param>
/// <param name="AfterBytes">The size of the held input at which the node gives up, and this plan starts over. Smaller inputs are faster to hold.</param>
internal sealed record Fallback(Plan Plan, long AfterBytes);

/// <summary>A leaf that produces its own rows.</summary>
internal abstract record SourcePlan : Plan
{
    public abstract IEnumerable<RowBatch> Read(StatementContext context);
}

/// <summary>Constant rows. A query without <c>FROM</c> reads one row without columns.</summary>
internal sealed record ValuesPlan(IReadOnlyList<ColumnRef> Columns, IReadOnlyList<FieldValue[]> Rows) : Plan
{
    public override IReadOnlyList<ColumnRef> Output => Columns;
}

internal abstract record UnaryPlan(Plan Input) : Plan
{
    public override IReadOnlyList<ColumnRef> Output => Input.Output;

    public override IReadOnlyList<Plan> Inputs => [Input];

    public override Plan MapInputs(Func<Plan, Plan> map) => this with { Input = map(Input) };
}

/// <summary>A node that brings its own operator, because that reads tables too.</summary>
internal abstract record TransformPlan(Plan Input) : UnaryPlan(Input)
{
    public abstract IEnumerable<RowBatch> Read(IEnumerable<RowBatch> input, StatementContext context);
}

internal sealed record FilterPlan(Plan Input, Expr Condition) : UnaryPlan(Input);

internal sealed record ProjectPlan(Plan Input, IReadOnlyList<Projection> Items) : UnaryPlan(Input)
{
    public override IReadOnlyList<ColumnRef> Output => [.. Items.Select(item => item.Column)];
}

/// <summary>Also <c>DISTINCT</c>, which has no aggregates. Without keys, there is always one row.</summary>
internal sealed record AggregatePlan(Plan Input, IReadOnlyList<Projection> Keys, IReadOnlyList<Aggregation> Aggregates) : UnaryPlan(Input)
{
    /// <summary>True if its keys are just the columns of <c>DISTINCT</c> or <c>UNION</c>.</summary>
    public bool IsDistinct { get; init; }

    public override IReadOnlyList<ColumnRef> Output => [.. Keys.Select(key => key.Column), .. Aggregates.Select(aggregate => aggregate.Column)];
}

/// <summary>Adds the missing bins of each group, from that of the first time to that of the last, inclusive.</summary>
internal sealed record GapFillPlan(
    Plan Input, ColumnRef Time, IReadOnlyList<ColumnRef> Keys, IReadOnlyList<Fill> Fills, Bins Bins, long MinTimeNs, long MaxTimeNs) : UnaryPlan(Input)
{
    /// <summary>The groups that get their bins even if the input has no row of them, each as the values of the <see cref="Keys"/>.</summary>
    public required IReadOnlyList<FieldValue[]> KnownGroups { get; init; }

    public override IReadOnlyList<ColumnRef> Output => [Time, .. Keys, .. Fills.Select(fill => fill.Column)];
}

internal sealed record WindowPlan(Plan Input, IReadOnlyList<Expr> PartitionBy, IReadOnlyList<SortKey> OrderBy, IReadOnlyList<WindowCall> Calls)
    : UnaryPlan(Input)
{
    /// <summary>True if the input is sorted by the first key, which is a time, and no call reaches arbitrarily far.</summary>
    public bool IsStreamed { get; init; }

    public override IReadOnlyList<ColumnRef> Output => [.. Input.Output, .. Calls.Select(call => call.Column)];
}

internal sealed record SortPlan(Plan Input, IReadOnlyList<SortKey> Keys) : UnaryPlan(Input)
{
    /// <summary>Set if this is a top N whose scan skips the rows that cannot win.</summary>
    public TopBound? Bound { get; init; }
}

internal sealed record LimitPlan(Plan Input, long Offset, long? Count) : UnaryPlan(Input);

/// <summary><c>UNION ALL</c>. The columns of the branches correspond by position, and have the same types.</summary>
internal sealed record UnionPlan(IReadOnlyList<ColumnRef> Columns, IReadOnlyList<Plan> Branches) : Plan
{
    public override IReadOnlyList<ColumnRef> Output => Columns;

    public override IReadOnlyList<Plan> Inputs => Branches;

    public override Plan MapInputs(Func<Plan, Plan> map) => this with { Branches = [.. Branches.Select(map)] };
}

internal enum JoinKind
{
    Inner,
    Left,
    Right,
    Full,
}

/// <summary>A join; without a condition, of all pairs.</summary>
internal sealed record JoinPlan(Plan Left, Plan Right, JoinKind Kind, Expr? Condition) : Plan
{
    /// <summary>The inequality of an as-of join, with its sides in the order of the inputs. The condition has equalities and a tolerance.</summary>
    public Compare? AsOf { get; init; }

    /// <summary>True if both inputs are sorted by their sides of <see cref="AsOf"/>, so that the partner of a left row comes before it.</summary>
    public bool IsStreamed { get; init; }

    public override IReadOnlyList<ColumnRef> Output => [.. Left.Output, .. Right.Output];

    public override IReadOnlyList<Plan> Inputs => [Left, Right];

    public override Plan MapInputs(Func<Plan, Plan> map) => this with { Left = map(Left), Right = map(Right) };
}
