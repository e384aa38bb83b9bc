using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Monitoring;

[Description("Rule groups, sorted by file and name.")]
internal sealed record RuleList(
    ListedGroup[] Groups, [property: Description("The group_next_token of the next page, if there is one.")] string? GroupNextToken);

[Description("A rule group. Durations are in seconds.")]
internal sealed record ListedGroup(
    string Name, [property: Description("The rule file, or the namespace of the ruler API.")] string File, ListedRule[] Rules, double Interval, long Limit,
    double EvaluationTime, Rfc3339Time LastEvaluation,
    [property: Description("For a group of the ruler API: the version to name when it is replaced or deleted.")] string? Version);

[Description("A rule. Only an alerting rule has state, duration, keepFiringFor, annotations and alerts. Durations are in seconds.")]
internal sealed record ListedRule(
    [property: AllowedValues("inactive", "pending", "firing")] string? State, string Name, string Query, double? Duration, double? KeepFiringFor,
    Dictionary<string, string>? Labels, Dictionary<string, string>? Annotations, IEnumerable<ListedAlert>? Alerts,
    [property: AllowedValues("ok", "err", "unknown")] string Health, string? LastError, double EvaluationTime, Rfc3339Time LastEvaluation,
    [property: AllowedValues("alerting", "recording")] string Type,
    [property: Description("Names a matcher of le or quantile that spells its number otherwise than the series do.")] string? Warning,
    [property: Description("For a rule in SQL: its database.")] string? Db,
    [property: Description("For an alert that watches a chart: the keys of its chart.")] IReadOnlyDictionary<string, string>? Chart);

[Description("The pending and firing alerts.")]
internal sealed record AlertList(IEnumerable<ListedAlert> Alerts);

[Description("An alert.")]
internal sealed record ListedAlert(
    Dictionary<string, string> Labels, Dictionary<string, string> Annotations, [property: AllowedValues("pending", "firing")] string State,
    Rfc3339Time ActiveAt, Rfc3339Time? KeepFiringSince, string Value);
