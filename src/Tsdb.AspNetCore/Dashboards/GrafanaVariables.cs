using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the variables of a Grafana dashboard.</summary>
internal static partial class GrafanaVariables
{
    private const string AllValues = "$__all";

    /// <param name="dashboard">The dashboard.</param>
    /// <param name="skipped">Receives a description of what was left out or changed.</param>
    public static Variable[] Convert(JsonElement dashboard, List<string> skipped)
    {
        // An export for sharing replaces each constant with ${INPUT}, which may also appear in queries.
        Variable[] inputs =
        [
            .. from input in dashboard.Member("__inputs").Items()
               let name = input.Member("name").Text()
               where input.Member("type").Text() == "constant" && DashboardRules.IsVariableName(name)
               select new Variable(name, Default: [input.Member("value").Text() ?? ""], Hidden: true),
        ];
        var sql = new GrafanaSql(dashboard);
        JsonElement[] sources = dashboard.Member("templating", "list").Items();
        Variable[] variables = [.. inputs, .. sources.Select(source => VariableOf(source, sql, skipped)).OfType<Variable>()];
        string[] labeled =
        [
            .. from source in sources
               let name = source.Member("name").Text()
               let label = source.Member("label").Text()
               where label is not null && !label.Equals(name, StringComparison.OrdinalIgnoreCase)
               where variables.Any(variable => variable.Name == name && variable.Hidden != true)
               select $"{name} for \"{label}\"",
        ];
        if (labeled.Length > 0)
        {
            skipped.Add($"Variables show their names in place of their labels: {string.Join(", ", labeled)}.");
        }

        return variables;
    }

    private static Variable? VariableOf(JsonElement source, GrafanaSql sql, List<string> skipped)
    {
        (string? name, string? type) = (source.Member("name").Text(), source.Member("type").Text());
        string query = source.Member("query").Text() ?? source.Member("query", "query").Text() ?? source.Member("query", "rawSql").Text()
            ?? source.Member("definition").Text() ?? "";
        if (type == "datasource")
        {
            return null; // there is only one
        }

        if (!DashboardRules.IsVariableName(name) || type is not ("query" or "custom" or "interval" or "constant" or "textbox"))
        {
            skipped.Add($"Variable \"{name}\" was skipped: its name or its type {type} is not supported.");
            return null;
        }

        bool isMultiple = type is "query" or "custom" && (source.Member("multi").IsTrue() || source.Member("includeAll").IsTrue());
        JsonElement current = source.Member("current", "value");
        string[] selected = [.. current.Items().Append(current).Select(value => value.Text()).OfType<string>().Take(isMultiple ? int.MaxValue : 1)];
        var variable = new Variable(
            name,
            Default: selected.Length == 0 || selected.Contains(AllValues) ? null : selected,
            Multiple: isMultiple ? true : null,
            All: isMultiple ? source.Member("allValue").Text() : null,
            Hidden: type == "constant" || source.Member("hide").Number() == 2 ? true : null);
        if (variable.All is not (null or ".*") && sql.Uses(name))
        {
            skipped.Add($"Variable \"{name}\": All stands for its options, not for {variable.All}.");
            variable = variable with { All = null };
        }

        if (type == "query" && sql.IsLanguageOf(source, query))
        {
            skipped.AddRange(GrafanaSql.NotesOn(query).Select(note => $"Variable \"{name}\": {note}."));
            variable = variable with { Language = Dashboard.SqlLanguage };
        }

        return type switch
        {
            "query" => OfQuery(variable, query, source.Member("regex").Text(), skipped),
            "custom" => OfList(variable, query, skipped),
            "interval" when source.Member("auto").IsTrue() => variable with
            {
                Values = ["$__rate_interval", .. ValuesOf(query)],
                Default = selected is [['$', ..]] ? null : variable.Default,
            },
            "interval" => variable with { Values = ValuesOf(query) },
            "constant" => variable with { Default = [query] },
            _ => variable with { Default = variable.Default ?? [query] },
        };
    }

    private static Variable OfList(Variable variable, string list, List<string> skipped)
    {
        string[] values = ValuesOf(list);
        if (list.Contains(" : ", StringComparison.Ordinal))
        {
            skipped.Add($"Variable \"{variable.Name}\" shows its values in place of their labels.");
        }

        // Grafana escapes the values only if several can be selected.
        if (variable.Multiple != true && values.Length > 1 && values.Any(value => PatternSyntax().IsMatch(value)))
        {
            skipped.Add($"Variable \"{variable.Name}\": its values are text. Write ${{{variable.Name}:raw}} to use them as regular expressions.");
        }

        return variable with { Values = values };
    }

    private static Variable OfQuery(Variable variable, string query, string? filter, List<string> skipped)
    {
        // The saved selection is dropped: it names the hosts of the dashboard's author.
        Variable listed = variable with { Regex = filter?.Trim('/') is null or ".*" or "(.*)" ? null : filter, Default = null };
        if (variable.Language is not null || GrafanaInfluxQuery.IsStatement(query))
        {
            return listed with { Query = query.Trim() };
        }

        if (LabelValues().Match(query) is not { Success: true } call)
        {
            skipped.Add($"Variable \"{variable.Name}\" became a text field: only label_values and InfluxQL are supported, not {query}.");
            return variable with { All = variable.Multiple == true ? variable.All ?? ".*" : null, Hidden = null };
        }

        string match = call.Groups["match"].Value.Trim();
        return listed with { Label = call.Groups["label"].Value, Match = match.Length > 0 ? match : null };
    }

    // Each item is a value, or "text : value".
    private static string[] ValuesOf(string list) =>
    [
        .. UnescapedComma().Split(list).Select(item => item.Split(" : ")[^1].Replace("\\,", ",", StringComparison.Ordinal).Trim()).Where(item => item != ""),
    ];

    [GeneratedRegex(@"^\s*label_values\s*\((?:(?<match>.*),)?\s*(?<label>[\w.]+)\s*\)\s*$", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex LabelValues();

    [GeneratedRegex(@"[.\])][*+?]|[|^]|\\[dw]|\[.+-.+\]", RegexOptions.NonBacktracking)]
    private static partial Regex PatternSyntax();

    [GeneratedRegex(@"(?<!\\),")]
    private static partial Regex UnescapedComma();
}
