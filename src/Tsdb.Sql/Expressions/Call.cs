using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Expressions;

/// <summary>Fills an empty buffer with a function's value for each row of its arguments.</summary>
internal delegate void Kernel(ColumnVector[] arguments, ColumnBuffer result, StatementContext context);

/// <summary>A scalar function or arithmetic operator. Its name, arguments and type determine its kernel.</summary>
internal sealed record Call(string Name, ValueList<Expr> Arguments, SqlType Type, Kernel Kernel) : Expr(Type)
{
    /// <summary>True if a null argument makes the result null. The kernel then sees no nulls.</summary>
    public bool IsStrict { get; init; } = true;

    public override IReadOnlyList<Expr> Children => Arguments;

    public override Expr Map(Func<Expr, Expr> map) => this with { Arguments = [.. Arguments.Select(map)] };

    public bool Equals(Call? other) => other is not null && Name == other.Name && Type == other.Type && Arguments.Equals(other.Arguments);

    public override int GetHashCode() => HashCode.Combine(Name, Arguments);

    public override string ToString() => char.IsLetter(Name[0]) ? $"{Name}({Arguments})" : $"({string.Join($" {Name} ", Arguments)})";
}
