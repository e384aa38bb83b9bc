using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Sql.Windows;

namespace Tsdb.Sql.Binding;

/// <summary>Binds the clauses of one <c>SELECT</c>, and stacks their plan nodes.</summary>
internal sealed class SelectBinder
{
    private readonly SelectNode _select;
    private readonly ExpressionBinder _rows;
    private readonly GroupBinder _groups;
    private readonly WindowBinder _windows;
    private readonly List<NamedValue> _items = [];
    private readonly List<Token> _positions = []; // of the items
    private readonly List<Projection> _projections = []; // the items, then the keys that are not among them
    private readonly Dictionary<Expr, ColumnRef> _projected = [];
    private int _indexedCount; // the projections that _projected has

    public SelectBinder(QueryBinder queries, SelectNode select)
    {
        _select = select;
        _rows = new ExpressionBinder(queries, select.From is null ? Relation.OneRow : SelectedTypes.Bind(queries, select.From, select.Where));
        _groups = new GroupBinder(_rows.Input);
        _windows = new WindowBinder(select.Windows);
    }

    // These are used only after all items are bound. A query may have thousands of items and keys.
    private Relation Selected => field ??= _rows.Input with { Fields = _items };

    private Relation Aliases => field ??= _rows.Input with { Fields = [.. _items.DistinctBy(item => (item.Name, item.Value))] };

    private HashSet<Expr> SelectedValues => field ??= [.. _items.Select(item => item.Value)];

    private HashSet<string> SelectedTexts => field ??= [.. _select.Items.Select(item => item.Value).Select(new ExpressionNames(_rows.Input).Of)];

    public Relation Bind()
    {
        Plan plan = _select.Where is null ? _rows.Input.Plan : new FilterPlan(_rows.Input.Plan, _rows.BindCondition(_select.Where));
        ExpressionBinder binder = _rows with { Groups = _groups, Windows = _windows, Mixed = new MixedFields(ColumnsThatAreKeys()) };
        foreach (SelectItem item in _select.Items)
        {
            _items.AddRange(item.Value is StarNode star && item.Alias is null ? Expand(star) : [BindItem(binder, item)]);
            _positions.AddRange(Enumerable.Repeat(item.Value.At, _items.Count - _positions.Count));
        }

        BindGroupKeys();
        binder = binder with { Aliases = Aliases, PrefersAliases = true };
        Expr? having = _select.Having is null ? null : BindHaving(binder, _select.Having);
        Expr? qualify = _select.Qualify is null ? null : BindQualify(binder, _select.Qualify);
        Node[] keyNodes = [.. _select.OrderBy.Select(item => item.Value), .. _select.DistinctOn ?? []];
        Expr[] keys = Array.ConvertAll(keyNodes, node => BindSortKey(binder, node));
        _items.ForEach(item => _rows.Session.CountText(item.Name.Length + (item.Table?.Length ?? 0)));

        // Only now are all aggregates and windows known.
        plan = _windows.Apply(ApplyHaving(_groups.Apply(plan), having), _groups);
        plan = qualify is null ? plan : new FilterPlan(plan, _groups.Rebase(_select.Qualify!.At, qualify));
        NamedValue[] fields = [.. _items.Select((item, i) => item with { Value = Project(item.Name, Rebase(_positions[i], item.Value)) })];
        int selectedCount = _projections.Count;
        keys = [.. keys.Select((key, i) => ProjectKey(keyNodes[i].At, Rebase(keyNodes[i].At, key)))];
        SortKey[] order = [.. _select.OrderBy.Select((item, i) => new SortKey(keys[i], item.IsDescending, item.NullsFirst)).SelectMany(Readings.Expand)];

        plan = _select.IsDistinct ? new AggregatePlan(plan, _projections, []) { IsDistinct = true } : new ProjectPlan(plan, _projections);
        plan = _select.DistinctOn is null ? plan : FirstOfEach(plan, Array.ConvertAll(keys[_select.OrderBy.Length..], Readings.AllValues), order);
        plan = ApplyLimit(order.Length == 0 ? plan : new SortPlan(plan, order));
        if (plan.Output.Count > selectedCount)
        {
            plan = new ProjectPlan(plan, [.. plan.Output.Take(selectedCount).Select(column => new Projection(column, column))]);
        }

        return new Relation(plan, fields);
    }

    private static FilterPlan FirstOfEach(Plan plan, Expr[] keys, SortKey[] order)
    {
        SqlType type = WindowFunctions.Resolve("row_number", []).Result;
        var number = new WindowCall(new ColumnRef("row_number", type), new AggregateCall("row_number", [], type), WindowBinder.DefaultFrame);
        HashSet<Expr> partition = [.. keys];
        var numbered = new WindowPlan(plan, keys, Array.FindAll(order, key => !partition.Contains(key.Value)), [number]);
        return new FilterPlan(numbered, Coercions.Comparison(Comparator.Equal, number.Column, Constant.Of(FieldValue.From(1L))));
    }

    private static NamedValue BindItem(ExpressionBinder binder, SelectItem item)
    {
        Expr value = binder.BindItem(item.Value);
        value = item.Value.At.Locate(() => value.To(value.Type)); // a column cannot hold months
        NamedValue named = item is { Alias: null, Value: NameNode name }
            ? new NamedValue(binder.Input.Find(name)?.Table, name.Name, value)
            : new NamedValue(null, item.Alias?.Text ?? new ExpressionNames(binder.Input).Of(item.Value), value);
        return named with
        {
            Scale = value.Type == SqlType.Float64 ? DecimalScales.Of(item.Value, binder.Input) : null,
            CastColumn = item is { Alias: null, Value: CastNode cast } ? ColumnOf(cast) : null,
        };

        static string? ColumnOf(CastNode cast) => cast.Operand is CastNode inner ? ColumnOf(inner) : (cast.Operand as NameNode)?.Name;
    }

    // Needed before the items are bound, so it looks at the syntax: a key is a name, or the position or alias of an item that is a name.
    private HashSet<Expr> ColumnsThatAreKeys()
    {
        ILookup<string?, Node>? byAlias = null;
        IEnumerable<Node> keys = _select.IsDistinct ? _select.Items.Select(item => item.Value) : (_select.GroupBy ?? []).Select(ItemOf);
        IEnumerable<NameNode> names = keys.OfType<NameNode>().DistinctBy(name => (name.Table, name.Name));
        return [.. names.SelectMany(_rows.Input.Candidates).Select(own => own.Value.OwnValues())];

        Node ItemOf(Node key) => key switch
        {
            LiteralNode { Value.Type: FieldType.Signed64 } position => _select.Items.ElementAtOrDefault((int)position.Value.AsInt64() - 1)?.Value ?? key,
            NameNode { Table: null } name when !_rows.Input.Named(name.Name).Any() =>
                (byAlias ??= _select.Items.ToLookup(item => item.Alias?.Text, item => item.Value))[name.Name].FirstOrDefault(key),
            _ => key,
        };
    }

    private NamedValue[] Expand(StarNode star)
    {
        Relation input = _rows.Input;
        input.RequireTable(star.At, star.Table);
        IEnumerable<NamedValue> excluded = (star.Excluded ?? []).Select(name => input.Get(new NameNode(name, star.Table, name.Text)));
        IEnumerable<NamedValue> shown = input.FieldsOf(star.Table).Where(field => !field.IsHidden);
        NamedValue[] fields = [.. shown.Except(excluded).Select(field => field with { NeedsTable = false })];
        _rows.Session.CountTerms(star.At, fields.Length);
        return fields.Length > 0 ? fields : throw star.At.Error("* selects no column");
    }

    private void BindGroupKeys()
    {
        foreach (Node key in _select.GroupBy ?? [])
        {
            _groups.AddKey(key.At, FindBinNamedLikeItsTime(key) ?? BindKey(_rows with { Aliases = Aliases }, key));
        }

        for (int i = 0; _select.GroupBy is [] && i < _items.Count; i++)
        {
            if (_groups.CanBeKey(_items[i].Value))
            {
                _groups.AddKey(_positions[i], ExpressionBinder.RequireScalar(_positions[i], _items[i].Value));
            }
        }
    }

    // In GROUP BY, a name that is both a column and an alias means the column. But then SELECT date_bin('1 hour', time) AS time, sum(v) ... GROUP BY time
    // would return a row for each reading under the label of its hour. So an alias that is computed from a timestamp takes the place of that.
    private Expr? FindBinNamedLikeItsTime(Node key)
    {
        if (key is not NameNode { Table: null } name || Selected.Named(name.Name).Take(2).ToArray() is not [{ Value: var bin }])
        {
            return null;
        }

        bool isFromTime = _rows.Input.Find(name)?.Value is ColumnRef { Type.Kind: SqlKind.Timestamp } time && bin.Columns().Contains(time);
        return isFromTime && !bin.IsTime() && _groups.CanBeKey(bin) ? _rows.Session.Reuse(key.At, bin) : null;
    }

    // A name that is both means the column, unless the groups lack it.
    private Expr BindHaving(ExpressionBinder binder, Node node)
    {
        Expr condition = (binder with { PrefersAliases = false }).BindCondition(node);
        return _groups.Determines(condition) ? condition : binder.BindCondition(node);
    }

    private Expr BindQualify(ExpressionBinder binder, Node node)
    {
        Expr condition = _groups.IsGrouped ? BindHaving(binder, node) : (binder with { PrefersAliases = false }).BindCondition(node);
        return _windows.IsEmpty ? throw node.At.Error("QUALIFY needs a window function, in its condition or in a column: use WHERE or HAVING") : condition;
    }

    // A name that is both means the alias, except in a repeated key: SELECT n / 10 AS n ... GROUP BY n / 10 ORDER BY n / 10.
    private Expr BindSortKey(ExpressionBinder binder, Node node)
    {
        bool isRepeated = _groups.IsGrouped && node is not NameNode && SelectedTexts.Contains(new ExpressionNames(_rows.Input).Of(node));
        return isRepeated && BindKey(binder with { PrefersAliases = false }, node) is var key && SelectedValues.Contains(key)
            ? key
            : BindKey(binder, node);
    }

    private Expr BindKey(ExpressionBinder binder, Node node)
    {
        if (node is not LiteralNode { Value.Type: FieldType.Signed64 } literal)
        {
            return binder.BindMixed(node);
        }

        long number = literal.Value.AsInt64();
        return number >= 1 && number <= _items.Count
            ? ExpressionBinder.RequireScalar(node.At, binder.Session.Reuse(node.At, _items[(int)number - 1].Value))
            : throw node.At.Error($"there is no column at position {number}: the query selects {_items.Count}");
    }

    private Plan ApplyHaving(Plan plan, Expr? condition)
    {
        if (condition is null)
        {
            return plan;
        }

        Token at = _select.Having!.At;
        return _groups.IsGrouped && !_windows.IsUsedBy(condition)
            ? new FilterPlan(plan, _groups.Rebase(at, condition))
            : throw at.Error("HAVING needs GROUP BY or an aggregate, and cannot have a window function");
    }

    private Expr Rebase(Token at, Expr value) => _select.IsDistinct ? _groups.Rebase(at, value).AsKey() : _groups.Rebase(at, value);

    private Expr Project(string name, Expr value)
    {
        if (value is SelectorValue or MixedValue)
        {
            return value.Map(member => Project(name, member));
        }

        _projections.Add(new Projection(new ColumnRef(name, value.Type, (value as ColumnRef)?.Role ?? ColumnRole.Computed), value));
        return _projections[^1].Column;
    }

    private Expr ProjectKey(Token at, Expr key)
    {
        if (key is MixedValue)
        {
            return key.Map(reading => ProjectKey(at, reading));
        }

        return _select.IsDistinct
            ? key.Replace(part => Find(part) ?? (part is ColumnRef ? throw at.Error("with SELECT DISTINCT, ORDER BY can use only selected columns") : null))
            : Find(key) ?? Project((key as ColumnRef)?.Name ?? "key", key);

        Expr? Find(Expr value)
        {
            _rows.Session.Context.Stop.ThrowIfCancellationRequested();
            for (; _indexedCount < _projections.Count; _indexedCount++)
            {
                _projected.TryAdd(_projections[_indexedCount].Value, _projections[_indexedCount].Column);
            }

            return value is Constant ? value : _projected.GetValueOrDefault(value);
        }
    }

    private Plan ApplyLimit(Plan plan) => (CountOf(_select.Offset) ?? 0, CountOf(_select.Limit)) switch
    {
        (0, null) => plan,
        var (offset, count) => new LimitPlan(plan, offset, count),
    };

    private long? CountOf(Node? node)
    {
        if (node is null || _rows.Queries.BindConstant(node) is not { Value.IsNull: false } count)
        {
            return null;
        }

        // A parameter may be a string, or a float without a fraction.
        return (count.Type.IsNumber || count.Type == SqlType.Text) && long.TryParse(count.Value.ToString(), out long rows) && rows >= 0
            ? rows
            : throw node.At.Error("LIMIT and OFFSET take an integer that is not negative");
    }
}
