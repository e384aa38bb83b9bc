using Tsdb.Query.Syntax;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Collects the keys, aggregates and gap filling of one <c>SELECT</c>. Each stands in expressions as the column that will hold it.</summary>
internal sealed class GroupBinder(Relation input)
{
    private readonly HashSet<ColumnRef> _inputs = [.. input.Plan.Output];
    private readonly OrderedDictionary<Expr, ColumnRef> _keys = [];
    private readonly Dictionary<Expr, Expr> _keyValues = []; // for the readings of a mixed value, what the rows are grouped by in their place
    private readonly OrderedDictionary<AggregateCall, ColumnRef> _aggregates = [];
    private readonly List<Fill> _fills = [];
    private Token? _fillAt;
    private Token? _binAt;
    private Token? _spanAt;

    public bool IsGrouped => _keys.Count + _aggregates.Count > 0;

    public bool CanBeKey(Expr value) => value.Columns().All(_inputs.Contains);

    /// <summary>Returns true if an expression has one value in each group.</summary>
    public bool Determines(Expr value) => !value.Replace(_keys.GetValueOrDefault).Columns().Any(_inputs.Contains);

    public void AddKey(Token at, Expr value)
    {
        if (!CanBeKey(value))
        {
            throw at.Error("GROUP BY cannot have an aggregate or window function");
        }

        if (value is MixedValue mixed)
        {
            // An alert gets the first key of each name as a label.
            foreach ((Expr reading, Expr key) in mixed.Children.Zip(mixed.AsKey().Children).OrderBy(pair => pair.First != mixed.Original))
            {
                _keyValues.TryAdd(reading, key);
                _keys.TryAdd(reading, reading is ColumnRef own ? own with { } : new ColumnRef(mixed.Field, reading.Type));
            }
        }
        else if (_keys.TryAdd(value, value is ColumnRef column ? column with { } : new ColumnRef($"key{_keys.Count + 1}", value.Type)) && HasGapFill(value))
        {
            _binAt = _binAt is null && value is TimeBin { FillsGaps: true } ? at : throw MisplacedGapFill(at);
        }
    }

    public ColumnRef Add(AggregateCall call)
    {
        _aggregates.TryAdd(call, new ColumnRef(call.Name, call.Type));
        return _aggregates[call];
    }

    /// <summary>Like <see cref="Add"/>, for one of the <see cref="Aggregates.SpanFunctions"/>.</summary>
    public ColumnRef AddSpan(Token at, AggregateCall call)
    {
        _spanAt ??= at;
        return Add(call);
    }

    public Expr AddFill(Token at, Expr[] arguments)
    {
        FillKind kind = at.Text == "locf" ? FillKind.Previous : FillKind.Interpolate;
        if (arguments is [SelectorValue or MixedValue] && kind == FillKind.Previous)
        {
            return arguments[0].Map(member => AddFill(at, [member]));
        }

        if (Array.ConvertAll(arguments, Readings.OwnValues) is not [ColumnRef source]
            || !_aggregates.ContainsValue(source) || (kind == FillKind.Interpolate && !source.Type.IsNumber))
        {
            throw at.Error($"{at.Text} takes one {(kind == FillKind.Interpolate ? "numeric " : "")}aggregate, as in {at.Text}(avg(x))");
        }

        _fillAt = at;
        _fills.Add(new Fill(source with { Name = at.Text, Type = kind == FillKind.Interpolate ? SqlType.Float64 : source.Type }, source, kind));
        return _fills[^1].Column;
    }

    /// <summary>Rewrites an expression to read groups instead of rows, once all keys and aggregates are known.</summary>
    public Expr Rebase(Token at, Expr value)
    {
        if (_binAt is null && HasGapFill(value))
        {
            throw MisplacedGapFill(at);
        }

        return !IsGrouped ? value : value.Replace(part => part switch
        {
            Constant => part,
            _ when _keys.TryGetValue(part, out ColumnRef? key) => key,
            ColumnRef column when _inputs.Contains(column) => throw at.Error($"column \"{column.Name}\" must be in GROUP BY or in an aggregate"),
            _ => null,
        });
    }

    public Plan Apply(Plan rows)
    {
        Projection[] keys = [.. _keys.Keys.Select(key => new Projection(_keys[key], _keyValues.GetValueOrDefault(key, key)))];
        Aggregation[] aggregates = [.. _aggregates.Keys.Select(call => new Aggregation(_aggregates[call], call))];
        if (_binAt is not null)
        {
            return FillGaps(_binAt, rows, keys, aggregates);
        }

        if (_fillAt is not null)
        {
            throw _fillAt.Error($"{_fillAt.Text} needs date_bin_gapfill in GROUP BY");
        }

        return IsGrouped ? Aggregate(rows, keys, aggregates) : rows;
    }

    private static bool HasGapFill(Expr value) => value.SelfAndDescendants().Any(part => part is TimeBin { FillsGaps: true });

    private static QuerySyntaxException MisplacedGapFill(Token at) => at.Error("date_bin_gapfill must be a key of GROUP BY by itself, and only once");

    // Finds the comparisons of a time with constants, also in derived tables.
    private static Compare[] BoundsOf(Expr time, Plan plan)
    {
        time = time.WithoutZone();
        Expr? condition = plan switch { FilterPlan filter => filter.Condition, JoinPlan { Kind: JoinKind.Inner } join => join.Condition, _ => null };
        IReadOnlyList<Projection> items = plan switch { ProjectPlan project => project.Items, AggregatePlan aggregate => aggregate.Keys, _ => [] };
        Expr source = items.FirstOrDefault(item => item.Column == time)?.Value ?? time;
        return
        [
            .. (condition?.Conjuncts() ?? []).OfType<Compare>().Where(compare => compare.Right is Constant && compare.Left.WithoutZone() == time),
            .. plan.Inputs.SelectMany(below => BoundsOf(source, below)),
        ];
    }

    private static (long MinNs, long MaxNs) RangeOf(Token at, Compare[] bounds)
    {
        long? minNs = null;
        long? maxNs = null;
        foreach (Compare bound in bounds)
        {
            if (bound.Right is not Constant { Value: { IsNull: false } value })
            {
                return (0, -1);
            }

            if (bound.Operator is Comparator.Equal or Comparator.Greater or Comparator.GreaterOrEqual)
            {
                minNs = Math.Max(minNs ?? long.MinValue, checked(value.AsInt64() + (bound.Operator == Comparator.Greater ? 1 : 0)));
            }

            if (bound.Operator is Comparator.Equal or Comparator.Less or Comparator.LessOrEqual)
            {
                maxNs = Math.Min(maxNs ?? long.MaxValue, checked(value.AsInt64() - (bound.Operator == Comparator.Less ? 1 : 0)));
            }
        }

        return minNs is null || maxNs is null
            ? throw at.Error("date_bin_gapfill needs a lower and an upper bound on its time in WHERE")
            : (minNs.Value, maxNs.Value);
    }

    private Plan Aggregate(Plan rows, Projection[] keys, Aggregation[] aggregates) => _spanAt is null
        ? new AggregatePlan(rows, keys, aggregates)
        : new SpanBinder(_spanAt, input.Plan).Apply(rows, keys, aggregates, fillsGaps: _binAt is not null);

    private GapFillPlan FillGaps(Token at, Plan rows, Projection[] keys, Aggregation[] aggregates)
    {
        Projection time = keys.First(key => key.Value is TimeBin { FillsGaps: true });
        var bin = (TimeBin)time.Value;
        (long minNs, long maxNs) = RangeOf(at, BoundsOf(bin.Operand, rows));

        // Expressions already refer to the aggregates' columns, which become the filled ones.
        Dictionary<ColumnRef, ColumnRef> unfilled = aggregates.ToDictionary(aggregate => aggregate.Column, aggregate => aggregate.Column with { });
        IEnumerable<Fill> fills = aggregates
            .Select(aggregate => new Fill(aggregate.Column, aggregate.Column, aggregate.Call.Name == "count" ? FillKind.Zero : FillKind.Null))
            .Concat(_fills).Select(fill => fill with { Source = unfilled[fill.Source] });
        Plan groups = Aggregate(rows, keys, [.. aggregates.Select(aggregate => aggregate with { Column = unfilled[aggregate.Column] })]);
        Projection[] others = Array.FindAll(keys, key => key.Column != time.Column);
        return new GapFillPlan(groups, time.Column, [.. others.Select(key => key.Column)], [.. fills], bin.Bins, minNs, maxNs)
        {
            KnownGroups = NamedGroups.Of([.. others.Select(key => key.Value)], (rows as FilterPlan)?.Condition),
        };
    }
}
