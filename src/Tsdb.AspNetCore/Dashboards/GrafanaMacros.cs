using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Finds the built-in variables of Grafana that the web UI does not replace. It explains those of SQL when the query runs.</summary>
internal static partial class GrafanaMacros
{
    public static IEnumerable<string> NotesOn(Panel panel) =>
        from query in panel.Language is null ? panel.Queries ?? [] : []
        from macro in Macro().Matches(query.Query)
        let name = macro.Groups["name"].Value
        where !IsReplaced(name, GrafanaInfluxQuery.IsStatement(query.Query))
        select $"the variable {macro.Value} is not supported";

    private static bool IsReplaced(string name, bool isInfluxQL) => name switch
    {
        "interval" or "interval_ms" or "rate_interval" or "range" or "range_ms" or "range_s" => true,
        "rate_interval_ms" => !isInfluxQL,
        "from" or "to" => isInfluxQL,
        _ => false,
    };

    [GeneratedRegex(@"\$__(?<name>\w+)|\$\{__(?<name>[^{}]*)\}", RegexOptions.NonBacktracking)]
    private static partial Regex Macro();
}
