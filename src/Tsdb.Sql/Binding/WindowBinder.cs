using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Binding;

/// <summary>Collects the window functions of one <c>SELECT</c>. Each stands in expressions as the column that will hold it.</summary>
internal sealed class WindowBinder
{
    public static readonly Frame DefaultFrame = new(IsRange: true, new(BoundKind.UnboundedPreceding), new(BoundKind.CurrentRow));

    private readonly Dictionary<string, WindowClause> _named = [];
    private readonly List<Entry> _entries = [];

    public WindowBinder(IEnumerable<NamedWindow> definitions)
    {
        foreach ((Token name, WindowClause window) in definitions)
        {
            if (!_named.TryAdd(name.Text, Expand(window)))
            {
                throw name.Error($"WINDOW defines {name} twice");
            }
        }
    }

    public bool IsEmpty => _entries.Count == 0;

    public bool IsUsedBy(Expr value) => value.Columns().Intersect(_entries.Select(entry => entry.Function.Column)).Any();

    public ColumnRef Add(ExpressionBinder binder, Token at, AggregateCall call, WindowClause clause)
    {
        clause = Expand(clause);
        bool hasDistance = clause.Frame is { Unit.Text: "range" } range && (range.Start.Distance ?? range.End?.Distance) is not null;
        IEnumerable<SortKey> keys = (clause.OrderBy ?? []).Select(binder.BindOrder)
            .SelectMany(key => hasDistance ? [key with { Value = key.Value.OwnValues() }] : key.Expand());
        var order = new RowOrder([.. (clause.PartitionBy ?? []).Select(binder.Bind)], [.. keys]);
        if (call.Inputs.Concat(order.Partition).Concat(order.Keys.Select(key => key.Value)).Any(IsUsedBy))
        {
            throw at.Error("window functions cannot be nested: use a subquery");
        }

        Frame frame = clause.Frame is null ? DefaultFrame : BindFrame(binder.Queries, clause.Frame, order.Keys);
        Entry? entry = _entries.Find(other => other.Order == order && other.Function.Call == call && other.Function.Frame == frame);
        if (entry is null)
        {
            _entries.Add(entry = new Entry(at, order, new WindowCall(new ColumnRef(call.Name, call.Type), call, frame)));
        }

        return entry.Function.Column;
    }

    /// <summary>Adds one node for each order of the rows.</summary>
    public Plan Apply(Plan plan, GroupBinder groups) => _entries.GroupBy(entry => entry.Order).Aggregate(plan, (input, entries) => new WindowPlan(
        input,
        [.. entries.Key.Partition.Select(key => groups.Rebase(entries.First().At, key))],
        [.. entries.Key.Keys.Select(key => key with { Value = groups.Rebase(entries.First().At, key.Value) })],
        [.. entries.Select(entry => entry.Function with { Call = entry.Function.Call.Map(value => groups.Rebase(entry.At, value)) })]));

    private static Frame BindFrame(QueryBinder queries, FrameClause clause, ValueList<SortKey> keys)
    {
        bool isRange = clause.Unit.Text == "range";
        var frame = new Frame(isRange, BindEdge(clause.Start), BindEdge(clause.End));
        return frame.Start.Kind > frame.End.Kind || frame.Start.Kind == BoundKind.UnboundedFollowing || frame.End.Kind == BoundKind.UnboundedPreceding
            ? throw clause.Unit.Error("the frame starts after its end")
            : frame;

        FrameBound BindEdge(FrameEdge? edge) => (edge?.Direction.Text, edge?.Distance) switch
        {
            ("preceding", null) => new(BoundKind.UnboundedPreceding),
            ("following", null) => new(BoundKind.UnboundedFollowing),
            (_, null) => new(BoundKind.CurrentRow),
            _ when isRange && keys.Count != 1 => throw clause.Unit.Error("RANGE with a distance needs exactly one key in ORDER BY"),
            (var direction, { } distance) => distance.At.Locate(() => BindDistance(
                direction == "preceding" ? BoundKind.Preceding : BoundKind.Following,
                queries.BindConstant(distance),
                isRange ? keys[0].Value.Type : SqlType.Int64)),
        };
    }

    private static FrameBound BindDistance(BoundKind kind, Constant distance, SqlType key)
    {
        distance = distance.Type == SqlType.Text ? (Constant)distance.To(key.IsNumber ? key : SqlType.Duration) : distance;
        if (!distance.Value.IsNumber || distance.Value.AsDouble() is not (>= 0 and <= double.MaxValue) || distance.Interval?.Months < 0)
        {
            throw new StatementException("the distance of a frame must be a number or interval that is not negative");
        }

        return (key.Kind, distance.Type.Kind) switch
        {
            (SqlKind.Timestamp, SqlKind.Duration)
                when distance.Interval is { } interval && (interval.Months > 0 || (interval.Days > 0 && key.Zone is not null)) => new(kind, Interval: interval),
            (SqlKind.Timestamp or SqlKind.Duration, SqlKind.Duration) => new(kind, As(SqlType.Duration)),
            (SqlKind.Date, SqlKind.Duration) => new(kind, FieldValue.From(As(SqlType.Duration).AsInt64() / WallClock.DayNs)),
            (SqlKind.Int64 or SqlKind.UInt64 or SqlKind.Float64, SqlKind.Int64) or (SqlKind.Float64, SqlKind.Float64) => new(kind, As(key)),
            _ => throw new StatementException($"a frame over {key} cannot have a distance of type {distance.Type}"),
        };

        FieldValue As(SqlType type) => ((Constant)distance.To(type)).Value;
    }

    private WindowClause Expand(WindowClause clause)
    {
        if (clause.Base is not { } name)
        {
            return clause;
        }

        WindowClause known = _named.GetValueOrDefault(name.Text) ?? throw Relation.Unknown(name, "window", name.Text, _named.Keys, TsdbErrorCode.Other);
        return clause.PartitionBy is not null || (clause.OrderBy, known.OrderBy) is ({ }, { }) || (clause.Frame, known.Frame) is ({ }, { })
            ? throw name.Error($"a window cannot replace the partition, order or frame of {name}")
            : known with { OrderBy = clause.OrderBy ?? known.OrderBy, Frame = clause.Frame ?? known.Frame };
    }

    private sealed record RowOrder(ValueList<Expr> Partition, ValueList<SortKey> Keys);

    private sealed record Entry(Token At, RowOrder Order, WindowCall Function);
}
