using System.ComponentModel;

namespace Tsdb.Server.Monitoring;

[Description("The webhooks of a tenant. Their URLs are secret.")]
internal sealed record WebhookList(WebhookStatus[] Webhooks);

internal sealed record WebhookStatus(
    string Name, string Format, [property: Description("The changes of alerts that wait on this node.")] int Queued,
    [property: Description("Why the last request failed; absent if it did not.")] string? Error = null);
