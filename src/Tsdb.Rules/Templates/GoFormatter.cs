using System.Numerics;
using System.Text;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Query.Histograms;

namespace Tsdb.Rules.Templates;

/// <summary>Prints the values of templates as Go's <c>fmt</c> does. Single use.</summary>
internal sealed class GoFormatter
{
    private static readonly GoVerb Default = new('v');

    private readonly StringBuilder _text = new();

    /// <summary>Prints a value with <c>%v</c>.</summary>
    public static string Print(object? value) => value as string ?? new GoFormatter().Append(value, Default).ToString();

    /// <summary>Prints the result of an action, which dereferences a pointer.</summary>
    public static string PrintResult(object? value) => value is null ? TemplateValues.NoValue : value is TemplateSample ? Print(value)[1..] : Print(value);

    /// <summary>The function <c>print</c>: puts a space between two values if neither is a string.</summary>
    public static string PrintAll(object?[] values) => Join(values, i => values[i - 1] is not string && values[i] is not string);

    /// <summary>The function <c>println</c>.</summary>
    public static string PrintLine(object?[] values) => Join(values, _ => true) + "\n";

    public override string ToString() => _text.ToString();

    public GoFormatter Append(string text)
    {
        ExpansionException.ThrowIfTooLong(_text.Length + text.Length);
        _text.Append(text);
        return this;
    }

    public GoFormatter Append(object? value, GoVerb verb, int depth = 0)
    {
        bool wantsText = verb.Letter is 'v' or 's' or 'q' or 'x' or 'X';
        string? scalar = value switch
        {
            _ when depth > TemplateLimits.MaxNesting => throw new ExpansionException($"the value is nested more than {TemplateLimits.MaxNesting} levels deep"),
            _ when verb.Letter == 'T' => (verb with { Letter = 's' }).Format(TemplateValues.TypeOf(value)),
            null => verb.Letter == 'v' ? verb.Pad("<nil>") : $"%!{verb.Letter}(<nil>)",
            bool truth => verb.Letter is 'v' or 't' ? verb.Pad(truth ? "true" : "false") : null,
            string text => verb.Format(text),
            double number => verb.Format(number),
            Complex number => verb.Format(number.Real) is { } real
                ? $"({real}{(verb with { Flags = verb.Flags + '+' }).Format(number.Imaginary)}i)"
                : null,
            GoInteger integer => wantsText && !verb.IsSyntax && integer.Text is { } text ? verb.Format(text) : verb.Format(integer.Value),
            GoTime time => verb.Format(time.ToString()),
            NativeHistogram histogram => new HistogramDecoder().TryDecode(HistogramCodec.Encode(histogram), out Histogram? decoded)
                ? verb.Format(HistogramText.Of(decoded))
                : throw new ExpansionException("the histogram is invalid"),
            _ => null,
        };
        return scalar is not null ? Append(scalar) : value switch
        {
            LabelSet or SortedDictionary<string, object?> => AppendMap(value, verb, depth + 1),
            object[] list => AppendItems("[", list.Select(item => ("", item)), "]", verb, depth + 1),
            TemplateSample or TemplateData => AppendItems(value is TemplateSample ? "&{" : "{", TemplateValues.Fields(value), "}", verb, depth + 1),
            _ => Append($"%!{verb.Letter}({TemplateValues.TypeOf(value)}=").Append(value, verb with { Letter = 'v' }, depth).Append(")"),
        };
    }

    private static string Join(object?[] values, Func<int, bool> hasSpaceBefore)
    {
        var text = new GoFormatter();
        for (int i = 0; i < values.Length; i++)
        {
            text.Append(i > 0 && hasSpaceBefore(i) ? " " : "").Append(values[i], Default);
        }

        return text.ToString();
    }

    private GoFormatter AppendMap(object map, GoVerb verb, int depth)
    {
        Append(verb.IsSyntax ? TemplateValues.TypeOf(map) + "{" : "map[");
        foreach ((int index, (string key, object? value)) in TemplateValues.Entries(map).Index())
        {
            Append(index == 0 ? "" : verb.IsSyntax ? ", " : " ").Append(key, verb, depth).Append(":").Append(value, verb, depth);
        }

        return Append(verb.IsSyntax ? "}" : "]");
    }

    private GoFormatter AppendItems(string open, IEnumerable<(string Name, object Value)> items, string close, GoVerb verb, int depth)
    {
        Append(open);
        foreach ((int index, (string name, object value)) in items.Index())
        {
            Append(index == 0 ? "" : " ").Append(name.Length > 0 && verb.HasNames ? name + ":" : "").Append(value, verb, depth);
        }

        return Append(close);
    }
}
