using System.Numerics;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;

namespace Tsdb.Rules.Templates;

/// <summary>The types that a template works with, as <see cref="TypeOf"/> lists them, and their members. Null is both <c>nil</c> and no value.</summary>
internal static class TemplateValues
{
    public const string NoValue = "<no value>";

    /// <summary>Returns the name that Go gives the type of a value.</summary>
    public static string TypeOf(object? value) => value switch
    {
        null => "<nil>",
        bool => "bool",
        string => "string",
        double => "float64",
        Complex => "complex128",
        GoInteger integer => integer.Type,
        GoTime => "*time.Time",
        LabelSet => "map[string]string",
        SortedDictionary<string, object?> => "map[string]interface {}",
        TemplateSample => "*template.sample",
        TemplateSample[] => "template.queryResult",
        object[] => "[]interface {}",
        NativeHistogram => "*histogram.FloatHistogram",
        _ => "struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }",
    };

    public static bool IsTrue(object? value) => value switch
    {
        null => false,
        bool truth => truth,
        string text => text.Length > 0,
        double number => number != 0,
        Complex number => number != Complex.Zero,
        GoInteger integer => integer.Value != 0,
        GoTime time => !time.IsZero, // unlike in Go, so that "if .EndsAt" tells whether an alert has ended
        LabelSet labels => !labels.IsEmpty,
        System.Collections.ICollection items => items.Count > 0,
        _ => true,
    };

    /// <summary>Estimates the work of reading a value once, in characters.</summary>
    public static long SizeOf(object? value) => value switch
    {
        string text => text.Length,
        LabelSet labels => labels.Canonical.Length / TemplateLimits.CharactersPerStep, // a lookup skips the values
        _ => 0,
    };

    /// <summary>Returns the entries of a map, sorted by key.</summary>
    public static IEnumerable<KeyValuePair<string, object?>> Entries(object map) =>
        map is LabelSet labels ? labels.Select(label => KeyValuePair.Create(label.Name, (object?)label.Value)) : (SortedDictionary<string, object?>)map;

    /// <summary>Returns the fields of a structure; none for other values.</summary>
    public static (string Name, object Value)[] Fields(object value) => value switch
    {
        TemplateData data => [("Labels", data.Labels), ("ExternalLabels", data.ExternalLabels), ("ExternalURL", data.ExternalUrl), ("Value", data.Value)],
        TemplateSample sample => [("Labels", sample.Labels), ("Value", sample.Value)],
        NativeHistogram histogram =>
        [
            ("Count", histogram.TotalCount), ("Sum", histogram.Sum), ("Schema", new GoInteger(histogram.Schema, "int32")),
            ("ZeroThreshold", histogram.ZeroThreshold), ("ZeroCount", histogram.ToFloat().ZeroCount),
        ],
        _ => [],
    };

    /// <summary>Reads a field or a key, or calls a method.</summary>
    public static object? Member(object? receiver, string name, object?[] arguments)
    {
        object? result = receiver switch
        {
            GoTime time => time.Call(name, arguments),
            GoInteger integer => integer.Call(name, arguments),
            NativeHistogram when name == "String" && arguments is [] => GoFormatter.Print(receiver),
            _ => null,
        };
        return result ?? receiver switch
        {
            null => null,
            LabelSet when arguments.Length > 0 => throw new ExpansionException($"{name} is not a method but has arguments"),
            _ when arguments.Length > 0 => throw new ExpansionException($"{TypeOf(receiver)} has no method {GoText.Excerpt(name)} for these arguments"),
            LabelSet labels => labels[name],
            SortedDictionary<string, object?> map => map.GetValueOrDefault(name),
            _ => Array.Find(Fields(receiver), field => field.Name == name).Value
                ?? throw new ExpansionException($"can't evaluate field {name} in type {TypeOf(receiver)}"),
        };
    }
}
