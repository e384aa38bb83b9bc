using System.Collections.ObjectModel;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Catalog;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Binds queries and tables to plans, within the names that enclose them.</summary>
internal sealed record QueryBinder(BindingSession Session)
{
    /// <summary>The expression that the query is part of, if any.</summary>
    public ExpressionBinder? Outer { get; init; }

    /// <summary>The tables that have the <see cref="SelectedTypes"/> of an enclosing <c>SELECT</c>, in place of those of the catalog.</summary>
    public IReadOnlyDictionary<TableNode, StoredTable> NarrowedTables { get; init; } = ReadOnlyDictionary<TableNode, StoredTable>.Empty;

    private Definition? LastDefinition { get; init; }

    private int Depth { get; init; }

    private SqlCatalog Catalog { get; init; } = Session.Catalog;

    public Relation Bind(QueryNode node)
    {
        Session.CountTerms(node.At);
        if (node is JoinNode or UnionNode or SelectNode)
        {
            Session.CountOperator(node.At);
        }

        node.At.RequireWithin(Depth - 1, Session.Limits.MaxNesting, "levels of nesting", nameof(SyntaxLimits.MaxNesting));
        return node switch
        {
            SelectNode select => new SelectBinder(this with { Depth = Depth + 1 }, select).Bind(),
            TableNode table => BindTable(table),
            AliasNode alias => Rename(Bind(alias.Query), alias),
            JoinNode join => JoinBinder.Bind(this, join, Bind(join.Left), Bind(join.Right)),
            UnionNode union => UnionBinder.Bind(union, Bind(union.Left), Bind(union.Right)),
            ValuesNode values => BindValues(values),
            WithNode definitions => Define(definitions).Bind(definitions.Query),
            ExplainNode explain => Relation.Of(Explainer.Explain(Session.Optimize(Bind(explain.Query).WithReadings((_, mixed) => mixed.AllValues()).Plan))),
            _ => BindShow((ShowNode)node),
        };
    }

    public Constant BindConstant(Node node) => new ExpressionBinder(this, Relation.OneRow).Bind(node) as Constant
        ?? throw node.At.Error("the constant overflows or divides by zero");

    /// <summary>Binds a subquery in an expression, to which the conditions of the enclosing query do not apply.</summary>
    public Relation BindWithin(ExpressionBinder outer, QueryNode query) =>
        (this with { Outer = outer, NarrowedTables = ReadOnlyDictionary<TableNode, StoredTable>.Empty }).Bind(query);

    /// <summary>Removes duplicate rows. The columns keep their positions.</summary>
    public static Plan Distinct(Plan plan) =>
        new AggregatePlan(plan, [.. plan.Output.Select(column => new Projection(column with { }, column))], []) { IsDistinct = true };

    private static Relation Rename(Relation relation, AliasNode alias)
    {
        NamedValue[] fields = [.. relation.FieldsOf(null).Where(field => !field.IsHidden)];
        IEnumerable<NamedValue> hidden = relation.FieldsOf(null).Where(field => field.IsHidden).Select(field => field with { Table = alias.At.Text });
        return alias.Columns is { } names && names.Length != fields.Length
            ? throw alias.At.Error($"{alias.At} has {fields.Length} columns, but {names.Length} names")
            : relation with { Fields = [.. fields.Select(Renamed), .. hidden] };

        NamedValue Renamed(NamedValue field, int position) =>
            new(alias.At.Text, alias.Columns?[position].Text ?? field.Name, field.Value) { Scale = field.Scale };
    }

    // A retention policy can stand in the place of the schema, after the catalog public or the name of the database.
    private (SqlCatalog Catalog, string Schema) SchemaOf(TableNode table) => table.Path switch
    {
        [_] => (Catalog, SqlCatalog.DataSchema),
        ["iox" or "information_schema", _] or ["public", "iox" or "information_schema", _] => (Catalog, table.Path[^2]),
        [var policy, _] when Catalog.PolicyNames.Contains(policy) => (Catalog.InPolicy(policy), SqlCatalog.DataSchema),
        [var first, var policy, _] when (first == "public" || first == Catalog.Database) && Catalog.PolicyNames.Contains(policy) =>
            (Catalog.InPolicy(policy), SqlCatalog.DataSchema),
        _ => throw table.At.Error($"table {string.Join('.', table.Path)} not found: the schemas are iox and information_schema, "
            + $"and the retention policies of {Catalog.Database} ({string.Join(", ", Catalog.PolicyNames)})"),
    };

    private QueryBinder Define(WithNode node)
    {
        QueryBinder binder = this;
        var names = new HashSet<string>();
        foreach (AliasNode definition in node.Definitions)
        {
            Session.CountTerms(definition.At);
            binder = names.Add(definition.At.Text)
                ? binder with { LastDefinition = new Definition(definition, binder.LastDefinition) }
                : throw definition.At.Error($"WITH defines {definition.At} twice");
        }

        return binder;
    }

    private Relation BindTable(TableNode table)
    {
        string name = table.Path[^1];
        var defined = new List<string>();
        for (Definition? definition = LastDefinition; definition is not null && table.Path.Length == 1; definition = definition.Previous)
        {
            defined.Add(definition.Node.At.Text);
            if (defined[^1] == name)
            {
                return (this with { LastDefinition = definition.Previous }).Bind(definition.Node);
            }
        }

        (SqlCatalog catalog, string schema) = SchemaOf(table);
        CatalogTable? found = NarrowedTables.TryGetValue(table, out StoredTable? narrowed) ? CatalogTable.Of(narrowed) : catalog.Find(schema, name);
        if (found is null)
        {
            throw Session.Context.Store.Schema.LossWarning is { } loss
                ? table.At.Error($"table \"{name}\" not found: {loss}")
                : Relation.Unknown(
                    table.At, "table", name, schema == SqlCatalog.DataSchema ? defined.Concat(catalog.TableNames()) : [], TsdbErrorCode.TableNotFound);
        }

        if (found.Plan is ScanPlan { Selection.Table.MixedFields: [_, ..] } scan)
        {
            Session.MixedScans.Add(scan.Columns[0], table);
        }

        Session.CountTerms(table.At, found.Plan.Output.Count);
        return Relation.Of(found, name);
    }

    private Relation BindValues(ValuesNode node)
    {
        int width = node.Rows[0].Length;
        if (Array.Find(node.Rows, row => row.Length != width) is { } odd)
        {
            throw odd[0].At.Error($"each row of VALUES must have {width} values");
        }

        ValueList<Expr>[] columns =
            [.. Enumerable.Range(0, width).Select(i => node.At.Locate(() => Coercions.Unify([.. node.Rows.Select(row => BindConstant(row[i]))])))];
        return Relation.Of(new ValuesPlan(
            [.. columns.Select((column, i) => new ColumnRef($"column{i + 1}", column[0].Type))],
            [.. node.Rows.Select((_, row) => Array.ConvertAll(columns, column => ((Constant)column[row]).Value))]));
    }

    private Relation BindShow(ShowNode show)
    {
        Token at = show.At;
        if (show.Table is not { } table)
        {
            return Bind(SelectNode.AllOf(new TableNode(at, ["information_schema", "tables"])));
        }

        _ = BindTable(table); // an unknown table is an error, not an empty list
        string[] names = ["table_catalog", "table_schema", "table_name", "column_name", "data_type", "is_nullable"];
        SelectItem[] items = [.. names.Select(name => new SelectItem(new NameNode(at, null, name)))];
        (SqlCatalog catalog, string schema) = SchemaOf(table);
        QueryBinder binder = this with { Catalog = catalog.Listing(table.Path[^1]) };
        return binder.Bind(new SelectNode(at, items, new TableNode(at, ["information_schema", "columns"]))
        {
            Where = new OperatorNode(at, "and", Is("table_schema", schema), Is("table_name", table.Path[^1])),
        });

        Node Is(string column, string value) => new OperatorNode(at, "=", new NameNode(at, null, column), new LiteralNode(at, FieldValue.From(value)));
    }

    private sealed record Definition(AliasNode Node, Definition? Previous);
}
