using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Monitoring;

[Description("A firing alert, with the labels that webhooks get.")]
internal sealed record FiringAlert(
    Dictionary<string, string> Labels, Dictionary<string, string> Annotations, string Fingerprint, Rfc3339Time StartsAt, Rfc3339Time UpdatedAt,
    Rfc3339Time EndsAt, [property: JsonPropertyName("generatorURL")] string GeneratorUrl, AlertReceiver[] Receivers, FiringStatus Status,
    [property: Description("The labels that its rule gave it, if external labels or relabeling have changed them.")] Dictionary<string, string>? RuleLabels);

[Description("A webhook that gets the alert.")]
internal sealed record AlertReceiver(string Name)
{
    /// <summary>Stands for no webhook where Alertmanager's API requires a receiver.</summary>
    public const string NoneName = "none";
}

[Description("The firing alerts that a receiver gets together.")]
internal sealed record AlertGroup(
    Dictionary<string, string> Labels, [property: Description("Always empty.")] Dictionary<string, string> RouteLabels, AlertReceiver Receiver,
    FiringAlert[] Alerts);

internal sealed record FiringStatus(
    [property: AllowedValues("active", "suppressed")] string State, [property: Description("The IDs of the silences that mute it.")] string[] SilencedBy,
    [property: Description("Always empty.")] string[] InhibitedBy, [property: Description("Always empty.")] string[] MutedBy);
