using System.Globalization;
using System.Text.RegularExpressions;
using NodaTime;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>Replaces the variables of one query in SQL with parameters.</summary>
internal sealed partial class SqlVariables(SqlText text, Substitution variables, MacroValues values)
{
    /// <summary>Replaces macros and variables.</summary>
    /// <exception cref="Query.Syntax.QuerySyntaxException">One is unknown, or cannot stand where it does.</exception>
    public static SqlText Expand(string query, Substitution variables, MacroValues values, DateTimeZone? zone)
    {
        var text = new SqlText(query, variables);
        (var macros, var own) = (new SqlMacros(text, values, zone), new SqlVariables(text, variables, values));

        // Backwards, so that a macro finds its operands complete.
        for (int index = text.Count - 1; index >= 0; index--)
        {
            if (!macros.TryExpand(index))
            {
                own.BindAt(index);
            }
        }

        return text;
    }

    private static bool IsEquality(string word) => word is "=" or "!=" or "<>";

    private static string PatternOf(Choice choice) =>
        $"(?:{choice.Pattern ?? string.Join('|', Substitution.IsVerbatim(choice.Format) ? choice.Values : choice.Values.Select(Substitution.EscapeRegex))})";

    [GeneratedRegex(@"^-?\d{1,15}(\.\d+)?\z", RegexOptions.ECMAScript)]
    private static partial Regex Number();

    private void BindAt(int index)
    {
        (TextKind kind, string written, _) = text[index];
        bool isBare = kind == TextKind.Word;
        if (!(isBare || (kind is TextKind.String or TextKind.Name && written.Count(written[0]) % 2 == 0)))
        {
            return;
        }

        string content = isBare ? written : written[1..^1].Replace(new string(written[0], 2), $"{written[0]}", StringComparison.Ordinal);
        MatchCollection found = Substitution.Reference().Matches(content);
        if (!found.Any(reference => ChoiceOf(index, reference) is not null))
        {
            _ = isBare && found.Count > 0 ? throw text.ErrorAt(index, $"{written} is not a variable or a macro of SQL, such as $__timeFilter(time)") : 0;
            return;
        }

        string before = text.WordAt(index - 1);
        if (kind == TextKind.Name || before == "." || StartsTable(index - 1))
        {
            throw text.ErrorAt(index, "a variable is a value, and cannot name a table or a column");
        }

        Choice? whole = found[0].Length == content.Length ? ChoiceOf(index, found[0]) : null;
        if (whole is null || !TryBindSet(index, whole))
        {
            BindValue(index, content, isText: !isBare || whole?.Format is "singlequote" or "sqlstring");
        }
    }

    private void BindValue(int index, string content, bool isText)
    {
        string before = text.WordAt(index - 1);
        bool isPattern = before.Contains('~', StringComparison.Ordinal);
        bool isMatched = isPattern || before is "like" or "ilike" || IsEquality(before);
        string value = Substitution.Reference().Replace(content, reference => variables.Counted(ChoiceOf(index, reference) switch
        {
            null => reference.Value,
            var choice when isPattern || choice.Format is "regex" or "pipe" => PatternOf(choice),

            // The automatic value of an interval variable names a built-in one. A tag may have the same text.
            { Values: [var only] } => (!isMatched && only.StartsWith('$') ? values.TextOf(only[1..]) : null) ?? only,
            _ => throw text.ErrorAt(index, $"{reference.Value} has several values: write IN ({reference.Value})"),
        }));
        if (before is "interval" or "timestamp" or "date")
        {
            value = before == "interval" && PrometheusDuration.TryParse(value, out TimeSpan length)
                ? SqlMacros.IntervalText((long)length.TotalMilliseconds)
                : value;
            text.Replace(index - 1, index, $"CAST({text.Bind(value)} AS {before})");
            return;
        }

        // A tag may look like a number, so what is matched remains a string, which is converted for a numeric column.
        FieldValue bound = isText || isMatched || !Number().IsMatch(value) ? FieldValue.From(value)
            : long.TryParse(value, CultureInfo.InvariantCulture, out long integer) ? FieldValue.From(integer)
            : FieldValue.From(double.Parse(value, CultureInfo.InvariantCulture));
        text.Replace(index, index, $" {text.Bind(bound)} "); // a word may follow a quote directly, but would extend a placeholder
    }

    // Binds the values of IN ($name), or the several values of = $name. Returns false for any other use.
    private bool TryBindSet(int index, Choice choice)
    {
        (string before, string after) = (text.WordAt(index - 1), text.WordAt(index + 1));
        if (IsEquality(before) && choice.Values.Length != 1)
        {
            text.Replace(index - 1, index, Test(isNegated: before != "="));
        }
        else if (before is not ("(" or ",") || after is not (")" or ",") || text.EnclosingCall(index) != "in")
        {
            return false;
        }
        else if (choice.Pattern is null)
        {
            text.Replace(index, index, List());
        }
        else if (before == "(" && after == ")")
        {
            bool isNegated = text.WordAt(index - 3) == "not";
            text.Replace(index - (isNegated ? 3 : 2), index + 1, Test(isNegated));
        }
        else
        {
            return false;
        }

        return true;

        string List() => string.Join(", ", choice.Values.Select(text.Bind));

        string Test(bool isNegated) => choice.Pattern is { } pattern
            ? $" {(isNegated ? "!~" : "~")} {text.Bind(variables.Counted($"(?s)^(?:{pattern})$"))} "
            : $" {(isNegated ? "NOT IN" : "IN")} ({List()})";
    }

    private bool StartsTable(int index) => text.WordAt(index) == "join"
        || (text.WordAt(index) == "from" && text.WordAt(index - 1) != "distinct" && text.EnclosingCall(index) is not ("extract" or "substring" or "trim"));

    // Returns null for an unknown variable.
    private Choice? ChoiceOf(int index, Match reference)
    {
        (string name, string format) = (reference.Groups["name"].Value, reference.Groups["format"].Value);
        if (name is "__from" or "__to")
        {
            text.UsesRange = true;
            if (format is "date" or "date:iso")
            {
                return new Choice([SqlMacros.TimeText(name == "__from" ? values.StartMs : values.EndMs)], null, "");
            }
        }

        Choice? choice = values.TextOf(name) is { } builtIn ? new Choice([builtIn], null, format) : variables.Find(reference) switch
        {
            null => null,
            { Pattern: { } pattern } => new Choice([], pattern, ""),
            var variable => new Choice(variable.Values is [] ? [""] : variable.Values, null, format),
        };
        return choice is null || format is "" or "singlequote" or "sqlstring" or "csv" or "raw" or "pipe" or "regex" or "value"
            ? choice
            : throw text.ErrorAt(index, $"the format {format} is not available in SQL");
    }

    private sealed record Choice(string[] Values, string? Pattern, string Format);
}
