using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>The arguments of a scalar function that is being bound.</summary>
internal sealed record Invocation(string Name, IReadOnlyList<Expr> Arguments, long NowNs)
{
    public int Count => Arguments.Count;

    public Expr this[int index] => Arguments[index];

    /// <summary>Returns an argument with an implicit cast. A timestamp keeps its zone.</summary>
    public Expr As(int index, SqlType type) => (this[index].Type.Kind, type.Kind) switch
    {
        var (from, to) when from == to => this[index],
        (SqlKind.Null, _) or (_, SqlKind.Text) or (SqlKind.Int64 or SqlKind.UInt64, SqlKind.Int64 or SqlKind.Float64)
            or (SqlKind.Text or SqlKind.Date, SqlKind.Timestamp) or (SqlKind.Text, SqlKind.Duration) => this[index].To(type),
        _ => throw new StatementException(
            $"argument {index + 1} of {Name} must be {type}, not {this[index].Type}: add a cast{FunctionReference.UsageOf(Name)}"),
    };

    public Constant ConstantAt(int index, SqlType type) => As(index, type) is Constant { Value.IsNull: false } constant
        ? constant
        : throw new StatementException($"argument {index + 1} of {Name} must be a constant other than NULL");

    /// <summary>Returns a constant string; an empty one if it is omitted.</summary>
    public string TextAt(int index) => index < Count ? ConstantAt(index, SqlType.Text).Value.AsString() : "";

    /// <summary>Returns the call of a kernel. The last parameter type also applies to further arguments.</summary>
    public Call Apply(SqlType result, Kernel kernel, params SqlType[] parameters) =>
        new(Name, [.. Arguments.Select((_, i) => As(i, parameters[Math.Min(i, parameters.Length - 1)]))], result, kernel);
}

/// <summary>An entry of the table of functions.</summary>
/// <param name="Names">Its name and aliases, separated by spaces.</param>
/// <param name="MinArguments">The fewest arguments.</param>
/// <param name="MaxArguments">The most arguments.</param>
/// <param name="Bind">Checks the types, and returns the expression.</param>
internal sealed record ScalarFunction(string Names, int MinArguments, int MaxArguments, Func<Invocation, Expr> Bind);
