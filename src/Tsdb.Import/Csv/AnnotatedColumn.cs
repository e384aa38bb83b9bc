using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Csv;

/// <summary>A column of InfluxDB's annotated CSV. Immutable.</summary>
/// <param name="Name">Its name in the header.</param>
/// <param name="Type">Its data type; empty if it has none.</param>
/// <param name="Format">The text after the type and a colon.</param>
/// <param name="Default">The value of an empty cell, or that of a column without cells.</param>
/// <param name="Index">Its position; -1 for <c>#constant</c> and <c>#concat</c>.</param>
internal sealed partial record AnnotatedColumn(string Name, string Type, string Format, string Default, int Index)
{
    private const string Strict = "strict";

    private static readonly string[] Types =
    [
        "measurement", "tag", "field", "ignored", "ignore", "dateTime", "time",
        "string", "double", "long", "unsignedLong", "boolean", "duration", "base64Binary",
    ];

    /// <summary>Whether it is in the group key; null without <c>#group</c>.</summary>
    public bool? IsGrouped { get; private init; }

    /// <summary>For <c>#concat</c>, the columns whose values are joined.</summary>
    public AnnotatedColumn[]? Parts { get; private init; }

    public bool IsTime => Type is "dateTime" or "time" || Name == "_time";

    /// <summary>Returns the columns of the current table.</summary>
    /// <exception cref="MalformedMessageException">An annotation is invalid.</exception>
    public static List<AnnotatedColumn> AllOf(CsvHeaders headers)
    {
        (string[] types, string[] groups, string[] defaults) = (Last("#datatype"), Last("#group"), Last("#default"));
        var columns = new List<AnnotatedColumn>();
        foreach ((int i, string label) in headers.Names.Index())
        {
            string[] parts = types.ElementAtOrDefault(i) is { Length: > 0 } type ? [label, type] : label.Split('|', 3);
            columns.Add(Of(parts[0], parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2) ?? defaults.ElementAtOrDefault(i) ?? "", i) with
            {
                IsGrouped = bool.TryParse(groups.ElementAtOrDefault(i), out bool isGrouped) ? isGrouped : null,
            });
        }

        columns.AddRange(headers.Annotations("#constant").Select(Added));
        ILookup<string, AnnotatedColumn> named = columns.ToLookup(column => column.Name);
        columns.AddRange(headers.Annotations("#concat").Select(Added).Select(column => column with
        {
            Parts = [.. Placeholder().Split(column.Default).Select((text, i) => i % 2 == 0 ? Of("", "", text, -1)
                : named[text].FirstOrDefault() ?? throw new MalformedMessageException($"#concat names the unknown column \"{text}\""))],
        }));
        return columns;

        string[] Last(string name) => headers.Annotations(name).LastOrDefault() ?? [];
    }

    /// <summary>Returns its value in a row; empty for null.</summary>
    public string TextIn(CsvFields row) =>
        Parts is not null ? string.Concat(Parts.Select(part => part.TextIn(row))) : Index < 0 || row[Index].IsEmpty ? Default : row.Text(Index);

    /// <summary>Returns at least the length of <see cref="TextIn"/>, without building it.</summary>
    public long LengthIn(CsvFields row) => Parts?.Sum(part => part.LengthIn(row)) ?? (Index < 0 || row[Index].IsEmpty ? Default.Length : row[Index].Length);

    /// <summary>Returns a value as a field of line protocol; null if it is not of the column's type.</summary>
    public string? ToFieldValue(string text) => Type switch
    {
        "string" or "base64Binary" => LineSyntax.Quote(text),
        "double" => Float().Match(Ungrouped(text)) is { Success: true } number ? number.Value.TrimStart('+') : null,
        "long" or "unsignedLong" => Integer().Match(Ungrouped(text)) is { Success: true } whole ? whole.Groups[1].Value + (Type == "long" ? "i" : "u") : null,
        "boolean" => ToBoolean(text.Trim()),
        "duration" => ToDuration(text.Trim()),
        _ => Float().IsMatch(text.Trim()) || OtherLiteral().IsMatch(text.Trim()) ? text.Trim() : null,
    };

    private static AnnotatedColumn Of(string name, string type, string value, int index)
    {
        string[] parts = type.Split(':', 2);
        string kind = parts[0].Trim();
        return kind.Length == 0 || Types.Contains(kind)
            ? new AnnotatedColumn(name, kind, parts.ElementAtOrDefault(1) ?? "", value, index)
            : throw new MalformedMessageException($"the column \"{name}\" has the unknown data type \"{kind}\"; use one of {string.Join(", ", Types)}");
    }

    private static AnnotatedColumn Added(string[] cells) => Array.FindAll(cells, cell => cell.Length > 0) switch
    {
        [var type, var name, var value] => Of(name, type, value, -1),
        [var type, var value] when Of(type, type, value, -1) is ({ IsTime: true } or { Type: "measurement" }) and var column => column,
        _ => throw new MalformedMessageException("#constant and #concat take a data type, a name and a value"),
    };

    private static string? ToDuration(string text)
    {
        if (Duration().Match(text) is not { Success: true } match)
        {
            return Integer().Match(text) is { Success: true } whole ? $"{whole.Groups[1].Value}i" : null;
        }

        decimal ns = match.Groups["count"].Captures.Zip(match.Groups["unit"].Captures, (count, unit) =>
            decimal.Parse(count.Value, CultureInfo.InvariantCulture)
            * unit.Value switch { "ns" => 1, "ms" => 1e6m, "s" => 1e9m, "m" => 60e9m, "h" => 3600e9m, "d" => 86400e9m, "w" => 604800e9m, _ => 1e3m }).Sum();
        return string.Create(CultureInfo.InvariantCulture, $"{(text[0] == '-' ? -ns : ns):F0}i");
    }

    [GeneratedRegex(@"\$\{([^}$]+)\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\A[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Float();

    [GeneratedRegex(@"\A\+?(-?[0-9]+)(\.0*)?\z")]
    private static partial Regex Integer();

    [GeneratedRegex("""\A(-?[0-9]+[iu]|(?i:t|f|true|false)|"([^"\\]|\\.)*")\z""")]
    private static partial Regex OtherLiteral();

    [GeneratedRegex(@"\A[-+]?((?<count>[0-9]{1,13}(\.[0-9]{1,13})?)(?<unit>ns|[uµμ]s|ms|[smhdw])){1,8}\z")]
    private static partial Regex Duration();

    // The format is the decimal separator, and then the characters that group digits.
    private string Ungrouped(string text) => Format.Replace(Strict, "", StringComparison.Ordinal) is [var point, .. var grouping]
        ? string.Concat(text.Trim().Where(c => !grouping.Contains(c, StringComparison.Ordinal))).Replace(point, '.')
        : text.Trim();

    // The format lists the true and the false values; an empty list stands for all others.
    private string? ToBoolean(string text) => Format.Split(':') is [var yes, var no]
        ? yes.Split(',').Contains(text) ? "true" : no.Length == 0 || no.Split(',').Contains(text) ? "false" : yes.Length == 0 ? "true" : null
        : text.ToUpperInvariant() switch { "TRUE" or "T" or "YES" or "Y" or "1" => "true", "FALSE" or "F" or "NO" or "N" or "0" => "false", _ => null };
}
