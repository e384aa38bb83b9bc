using System.ComponentModel;

namespace Tsdb.Server.Monitoring;

[Description("The webhooks of a tenant. Their URLs are secret.")]
internal sealed record WebhookList(WebhookStatus[] Webhooks);

internal sealed record WebhookStatus(
    string Name, string Format, [property: Description("The changes of alerts that wait on this node.")] int Queued,
    [property: Description("The conditions that an alert must all meet.")] string[] Matchers,
    [property: Description("The alerting rules whose own labels meet the matchers.")] string[] Rules,
    [property: Description("The rules for which the labels of each alert's series decide, or a template.")] string[] UndecidedRules,
    [property: Description("The labels of the matchers to which those rules give no fixed value.")] string[] UndecidedLabels,
    [property: Description("Why the last request failed; absent if it did not.")] string? Error = null);
