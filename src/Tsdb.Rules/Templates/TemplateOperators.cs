using System.Numerics;
using Tsdb.Model.Labels;
using static System.Text.Encoding;
using static Tsdb.Rules.Templates.TemplateValues;

namespace Tsdb.Rules.Templates;

/// <summary>The comparisons of Go's templates, and <c>len</c>, <c>index</c> and <c>slice</c>, which count the UTF-8 bytes of a string.</summary>
internal static class TemplateOperators
{
    public static bool AreEqual(object? left, object? right) => (left, right) switch
    {
        (null, _) or (_, null) => left == right,
        (GoInteger one, GoInteger other) => one.Value == other.Value,
        (double one, double other) => one == other,
        _ when left.GetType() != right.GetType() => throw Incompatible(left, right),
        (string or bool or Complex or GoTime, _) => left.Equals(right),
        (TemplateSample, _) => left == right,
        _ => throw new ExpansionException($"non-comparable type {TypeOf(left)}"),
    };

    public static bool IsLess(object? left, object? right) => (left, right) switch
    {
        (GoInteger one, GoInteger other) => one.Value < other.Value,
        (double one, double other) => one < other,
        (string one, string other) => GoText.Compare(one, other) < 0,
        _ => throw Incompatible(left, right),
    };

    public static int Length(object? value) => value switch
    {
        string text => UTF8.GetByteCount(text),
        LabelSet labels => labels.Count(),
        System.Collections.ICollection items => items.Count,
        _ => throw new ExpansionException($"len of type {TypeOf(value)}"),
    };

    public static object? Index(object? value, object? key) => (value, key) switch
    {
        (LabelSet labels, string name) => labels[name],
        (SortedDictionary<string, object?> map, string name) => map.GetValueOrDefault(name),
        (object[] list, _) => list[Position(key, list.Length - 1)],
        (string text, _) => new GoInteger(UTF8.GetBytes(text)[Position(key, Length(text) - 1)], "uint8"),
        _ => throw new ExpansionException($"can't index item of type {TypeOf(value)} with type {TypeOf(key)}"),
    };

    public static object Slice(object? value, object?[] indexes)
    {
        if (value is not (string or TemplateSample[]) || indexes.Length > (value is string ? 2 : 3))
        {
            throw new ExpansionException($"can't slice item of type {TypeOf(value)} with {indexes.Length} indexes");
        }

        int limit = indexes.Length > 2 ? Position(indexes[2], Length(value)) : Length(value);
        int end = indexes.Length > 1 ? Position(indexes[1], limit) : limit;
        int start = indexes.Length > 0 ? Position(indexes[0], end) : 0;
        return value is string text ? UTF8.GetString(UTF8.GetBytes(text).AsSpan(start..end)) : ((TemplateSample[])value)[start..end];
    }

    private static int Position(object? index, int max) => index is not GoInteger { Value: long position }
        ? throw new ExpansionException($"cannot index slice/array with type {TypeOf(index)}")
        : position >= 0 && position <= max ? (int)position : throw new ExpansionException($"index out of range: {position}");

    private static ExpansionException Incompatible(object? left, object? right) =>
        new($"incompatible types for comparison: {TypeOf(left)} and {TypeOf(right)}");
}
