using Tsdb.Model.Errors;
using Tsdb.Model.Text;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Catalog;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>The struct of a selector. It exists only during binding: a plan has its members as two columns.</summary>
internal sealed record SelectorValue(Expr Value, Expr Time) : Expr(Value.Type)
{
    public override IReadOnlyList<Expr> Children => [Value, Time];

    public override Expr Map(Func<Expr, Expr> map) => new SelectorValue(map(Value), map(Time));
}

/// <summary>A name by which a query can refer to a value.</summary>
internal sealed record NamedValue(string? Table, string Name, Expr Value)
{
    /// <summary>True for one side of a column in <c>USING</c>.</summary>
    public bool NeedsTable { get; init; }

    /// <summary>True if <c>*</c> omits it.</summary>
    public bool IsHidden { get; init; }

    /// <inheritdoc cref="SqlColumn.Scale"/>
    public int? Scale { get; init; }

    /// <summary>For a cast of a column without an alias, the name of that column.</summary>
    public string? CastColumn { get; init; }

    /// <inheritdoc cref="SqlColumn.Key"/>
    public KeyRole Key { get; init; }

    public bool IsIn(string? table) => table is null ? !NeedsTable : Table == table;

    public override string ToString() => Table is null ? Name : $"{Table}.{Name}";
}

/// <summary>A plan with the names of its columns.</summary>
internal sealed record Relation(Plan Plan, IReadOnlyList<NamedValue> Fields)
{
    private const int MaxComparedLength = 100; // comparison takes quadratic time

    private (IReadOnlyList<NamedValue> Fields, ILookup<string, NamedValue> ByName) _index; // a copy of the relation may have other fields

    public static Relation OneRow => new(new ValuesPlan([], [[]]), []);

    public static Relation Of(Plan plan) => new(plan, [.. plan.Output.Select(column => new NamedValue(null, column.Name, column))]);

    public static Relation Of(CatalogTable table, string name) =>
        new(table.Plan, [.. table.Columns.Select(column => new NamedValue(name, column.Name, MixedValue.Of(column)) { IsHidden = column.IsHidden })]);

    /// <summary>Returns the error for a name that does not exist, which suggests the nearest.</summary>
    public static QuerySyntaxException Unknown(Token at, string what, string name, IEnumerable<string> known, TsdbErrorCode code)
    {
        string? nearest = known.MinBy(other => Spelling.Distance(Comparable(name), Comparable(other)));
        return at.Error($"{what} \"{name}\" not found{(nearest is null ? "" : $"; did you mean \"{nearest}\"?")}", code);

        static string Comparable(string text) => text[..Math.Min(text.Length, MaxComparedLength)].ToLowerInvariant();
    }

    public IEnumerable<NamedValue> FieldsOf(string? table) => Fields.Where(field => field.IsIn(table));

    public IEnumerable<NamedValue> Named(string name)
    {
        if (!ReferenceEquals(_index.Fields, Fields))
        {
            _index = (Fields, Fields.ToLookup(field => field.Name));
        }

        return _index.ByName[name];
    }

    public IEnumerable<NamedValue> Candidates(NameNode name) => Named(name.Name).Where(field => field.IsIn(name.Table));

    public NamedValue? Find(NameNode name) => Candidates(name).ToArray() switch
    {
        [] => null,
        [var only] => only,
        var all when Array.FindAll(all, field => !field.IsHidden) is [var shown] => shown,
        var all => throw name.At.Error($"column \"{name}\" is ambiguous: it can be {all[0]} or {all[1]}"),
    };

    public NamedValue Get(NameNode name)
    {
        RequireTable(name.At, name.Table);
        return Find(name) ?? throw Unknown(name.At, "column", name.Name, FieldsOf(name.Table).Select(field => field.Name), TsdbErrorCode.ColumnNotFound);
    }

    public void RequireTable(Token at, string? table)
    {
        if (table is not null && !FieldsOf(table).Any())
        {
            throw Unknown(at, "table", table, Fields.Select(field => field.Table).OfType<string>(), TsdbErrorCode.TableNotFound);
        }
    }
}
