using System.Collections.Frozen;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Values;

/// <summary>A function of the values in one row.</summary>
/// <param name="Arity">The number of arguments: 1 or 2.</param>
/// <param name="OfFloats">Computes the result. A unary function ignores the second argument.</param>
/// <param name="OfInteger">Computes the result for an integer, if the function keeps the type.</param>
internal sealed record MathFunction(int Arity, Func<double, double, double> OfFloats, Func<long, long>? OfInteger = null)
{
    private static readonly FrozenDictionary<string, MathFunction> All = new Dictionary<string, MathFunction>
    {
        ["abs"] = new(1, (x, _) => Math.Abs(x), x => x < 0 ? unchecked(-x) : x),
        ["floor"] = new(1, (x, _) => Math.Floor(x), x => x),
        ["ceil"] = new(1, (x, _) => Math.Ceiling(x), x => x),
        ["round"] = new(1, (x, _) => Math.Round(x, MidpointRounding.AwayFromZero), x => x),
        ["sqrt"] = new(1, (x, _) => Math.Sqrt(x)),
        ["exp"] = new(1, (x, _) => Math.Exp(x)),
        ["ln"] = new(1, (x, _) => Math.Log(x)),
        ["log2"] = new(1, (x, _) => Math.Log2(x)),
        ["log10"] = new(1, (x, _) => Math.Log10(x)),
        ["sin"] = new(1, (x, _) => Math.Sin(x)),
        ["cos"] = new(1, (x, _) => Math.Cos(x)),
        ["tan"] = new(1, (x, _) => Math.Tan(x)),
        ["asin"] = new(1, (x, _) => Math.Asin(x)),
        ["acos"] = new(1, (x, _) => Math.Acos(x)),
        ["atan"] = new(1, (x, _) => Math.Atan(x)),
        ["atan2"] = new(2, Math.Atan2),
        ["pow"] = new(2, Math.Pow),
        ["log"] = new(2, (x, radix) => Math.Log(x) / Math.Log(radix)),
    }.ToFrozenDictionary();

    public static MathFunction? Find(string name) => All.GetValueOrDefault(name);

    public FieldType ResultType(FieldType argument) => OfInteger is not null && argument.IsInteger ? argument : FieldType.Float64;

    /// <summary>Returns null unless both arguments are numbers.</summary>
    public FieldValue Apply(FieldValue x, FieldValue y) =>
        !x.IsNumber || !y.IsNumber ? default
        : ResultType(x.Type) == FieldType.Float64 ? FieldValue.From(OfFloats(x.AsDouble(), y.AsDouble()))
        : x.Type == FieldType.Signed64 ? FieldValue.From(OfInteger!(x.AsInt64()))
        : x;
}
