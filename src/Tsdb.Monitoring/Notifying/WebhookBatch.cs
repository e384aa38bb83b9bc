using Tsdb.Model.Labels;
using Tsdb.Monitoring.Webhooks;

namespace Tsdb.Monitoring.Notifying;

/// <summary>The alerts of one group for the next message to a webhook.</summary>
/// <param name="GroupLabels">The labels of the group.</param>
/// <param name="Alerts">The queued changes and reminders, then alerts that are still firing.</param>
/// <param name="Unlisted">The number of further alerts in the group that have not ended for the receiver.</param>
internal sealed record WebhookBatch(LabelSet GroupLabels, QueuedAlert[] Alerts, int Unlisted)
{
    public WebhookMessage ToMessage(string receiver, string externalUrl) =>
        new(receiver, externalUrl, Array.ConvertAll(Alerts, queued => queued.Alert)) { GroupLabels = GroupLabels, Unlisted = Unlisted };
}
