using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Tells how the columns of a result were computed, which a chart needs to draw and to watch them. A column is given by its position.</summary>
internal sealed class ResultLineage
{
    private readonly Relation _result;
    private readonly Dictionary<ColumnRef, Expr> _values = [];
    private readonly Dictionary<ColumnRef, AggregateCall> _aggregates = [];
    private readonly Dictionary<ColumnRef, bool> _sums = []; // columns are shared, so without this the search could be exponential

    public ResultLineage(Relation result)
    {
        _result = result;
        foreach (Plan plan in result.Plan.SelfAndDescendants())
        {
            IEnumerable<Projection> defined = plan switch
            {
                ProjectPlan project => project.Items,
                AggregatePlan groups => groups.Keys,
                GapFillPlan gaps => gaps.Fills.Select(fill => new Projection(fill.Column, fill.Source)),
                UnionPlan union => union.Columns.Zip(union.Branches[0].Output, (column, own) => new Projection(column, own)),
                _ => [],
            };
            foreach (Projection item in defined.Where(item => item.Value != item.Column))
            {
                _values.TryAdd(item.Column, item.Value);
            }

            foreach (Aggregation aggregate in (plan as AggregatePlan)?.Aggregates ?? [])
            {
                _aggregates[aggregate.Column] = aggregate.Call;
            }

            IsFiltered |= plan is LimitPlan or JoinPlan
                || (plan is FilterPlan filter && filter.Condition.Columns().Any(column => column.Role is not (ColumnRole.Time or ColumnRole.Tag)));
        }
    }

    /// <summary>True if values, and not only tags and times, decide which rows there are.</summary>
    public bool IsFiltered { get; }

    /// <summary>Returns the bins whose starts or dates a column has; null if there are none.</summary>
    public Bins? BinsOf(int column) => BinsOf(_result.Fields[column].Value);

    /// <summary>Returns true for a sum or a count, which grows with its group.</summary>
    public bool AddsUp(int column) => AddsUp(_result.Fields[column].Value);

    private Bins? BinsOf(Expr value)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return value switch
        {
            ColumnRef column => _values.TryGetValue(column, out Expr? source) ? BinsOf(source) : null,
            TimeBin bin => bin.Bins,
            Cast { Type.Kind: SqlKind.Date, Operand: var time } => BinsOf(time) is { } inner && (inner.Months > 0 || inner.StepNs > WallClock.DayNs)
                ? inner
                : new Bins(Months: 0, WallClock.DayNs, OriginNs: 0, time.Type.Zone),
            Cast { Type.Kind: SqlKind.Timestamp, Operand: { Type.Kind: SqlKind.Timestamp } time } => BinsOf(time),
            _ => null,
        };
    }

    private bool AddsUp(Expr value)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return value switch
        {
            ColumnRef column when _sums.TryGetValue(column, out bool known) => known,
            ColumnRef column => _sums[column] = _aggregates.TryGetValue(column, out AggregateCall? call)
                ? call.Name is "sum" or "count" or "count_if"
                : _values.TryGetValue(column, out Expr? source) && AddsUp(source),
            Call { Name: "/", Arguments: [var dividend, var divisor] } => !divisor.Columns().Any() && AddsUp(dividend),
            Cast or Coalesce or Call { Name: "+" or "-" or "*" or "round" or "abs" } => value.Children.Any(AddsUp),
            _ => false,
        };
    }
}
