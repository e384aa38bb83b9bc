using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Reads the content of a Grafana text panel. Markup is removed only for legibility: the web UI never interprets it.</summary>
internal static partial class GrafanaText
{
    public static string? Of(JsonElement source) => (source.Member("options", "content").Scalar() ?? source.Member("content").Scalar()) is { } content
        ? WebUtility.HtmlDecode(Markup().Replace(LineBreak().Replace(content, "\n"), "")).Trim()
        : null;

    [GeneratedRegex(@"<br\s*/?>|</(p|div|li|tr|h\d)>", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex LineBreak();

    [GeneratedRegex(@"<(style|script)[^<]*|</?[a-z][^<>]*>|^#+ ", RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.NonBacktracking)]
    private static partial Regex Markup();
}
