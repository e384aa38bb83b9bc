using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts the transformations of a panel that join, rename, hide, order and sort. They precede its overrides.</summary>
internal static partial class GrafanaTransformations
{
    public static Panel Convert(Panel panel, JsonElement source, List<string> notes)
    {
        var overrides = new List<Override>();
        bool isTable = panel.Type == Panel.Table;
        bool isJoined = false;
        foreach (JsonElement step in source.Member("transformations").Items().Where(step => !step.Member("disabled").IsTrue()))
        {
            JsonElement options = step.Member("options");
            switch (step.Member("id").Text())
            {
                case "merge": // a table joins its queries by default
                case "labelsToFields" when isTable && options.Member("valueLabel").Text() is null && options.Member("mode").Text() != "rows":
                    break;
                case "joinByField" or "seriesToColumns":
                    isJoined = true;
                    panel = panel with { Join = isTable && options.Member("byField").Text() is not (null or "Time") and var label ? [label] : null };
                    if (options.Member("mode").Text() == "inner")
                    {
                        notes.Add("rows that an inner join would drop are shown");
                    }

                    break;
                case "organize":
                    overrides.AddRange(Organize(options, isJoined));
                    IEnumerable<JsonProperty> order = options.Member("indexByName").Members().OrderBy(column => column.Value.Number());
                    string[] columns = [.. order.Select(column => ColumnOf(column.Name, isJoined)).Distinct()];
                    panel = isTable && columns.Length > 0 ? panel with { Order = columns } : panel;
                    break;
                case "filterFieldsByName":
                    overrides.AddRange(PatternsOf(options.Member("exclude"), isJoined: false).Select(pattern => new Override(Pattern: pattern, Hidden: true)));
                    overrides.AddRange(Only(PatternsOf(options.Member("include"), isJoined)));
                    break;
                case "renameByRegex" when options.Member("regex").Text() is { } regex:
                    overrides.Add(new(Pattern: GrafanaPatterns.Of(regex), Rename: options.Member("renamePattern").Text() ?? ""));
                    break;
                case "sortBy" when isTable:
                    panel = Sorted(panel, options.Member("sort"), "field", isJoined);
                    break;
                case var id:
                    notes.Add($"skipped the transformation {id}");
                    break;
            }
        }

        panel = isTable ? Sorted(panel, source.Member("options", "sortBy"), "displayName", isJoined) : panel;
        IEnumerable<Override> later = (panel.Overrides ?? []).Select(one => one.Name is null ? one : one with { Name = ColumnOf(one.Name, isJoined) });
        return panel with { Overrides = [.. overrides.Where(one => one.Name != "Time"), .. later] };
    }

    private static IEnumerable<Override> Organize(JsonElement options, bool isJoined)
    {
        string[] excluded = [.. NamesOf(options.Member("excludeByName"))];
        string[] included = [.. NamesOf(options.Member("includeByName")).Select(name => ColumnOf(name, isJoined))];
        return
        [
            .. Only(included.Length > 0 ? [GrafanaPatterns.AnyOf(included)] : []),
            .. from name in excluded
               let column = ColumnOf(name, isJoined)
               where name == column || name == $"{column} 1"
               select new Override(column, Hidden: true),
            .. from renamed in options.Member("renameByName").Members()
               let column = ColumnOf(renamed.Name, isJoined)
               where renamed.Value.Text() is not null && !excluded.Contains(renamed.Name)
               select new Override(column, Rename: renamed.Value.Text(), Hidden: column == renamed.Name ? null : false),
        ];

        static IEnumerable<string> NamesOf(JsonElement flags) => flags.Members().Where(flag => flag.Value.IsTrue()).Select(flag => flag.Name);
    }

    private static Override[] Only(string[] patterns) => patterns.Length > 0 ? [new(Pattern: GrafanaPatterns.NoneOf(patterns), Hidden: true)] : [];

    private static string[] PatternsOf(JsonElement filter, bool isJoined)
    {
        string[] names = [.. filter.Member("names").Items().Select(name => name.Text()).OfType<string>().Select(name => ColumnOf(name, isJoined))];
        string?[] patterns =
            [names.Length > 0 ? GrafanaPatterns.AnyOf(names) : null, filter.Member("pattern").Text() is { } text ? GrafanaPatterns.Of(text) : null];
        return [.. patterns.OfType<string>()];
    }

    private static Panel Sorted(Panel panel, JsonElement keys, string member, bool isJoined) =>
        keys.Items() is [var key, ..] && key.Member(member).Text() is not (null or "Time") and var name
            ? panel with { SortBy = ColumnOf(name, isJoined), Descending = key.Member("desc").IsTrue() ? true : null }
            : panel;

    // After a join, Grafana has a label once for each query, as "job 1" and "job 2". Here it is one column.
    private static string ColumnOf(string name, bool isJoined) => isJoined ? NumberedLabel().Replace(name, "$1") : name;

    [GeneratedRegex(@"^([a-z_]\w*|Time) [0-9]+$")]
    private static partial Regex NumberedLabel();
}
