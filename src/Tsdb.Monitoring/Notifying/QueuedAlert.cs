using Tsdb.Model.Labels;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Notifying;

/// <summary>An alert that is waiting to be sent.</summary>
/// <param name="Tenant">Its tenant; empty for the default one.</param>
/// <param name="Alert">The alert.</param>
internal sealed record QueuedAlert(string Tenant, AlertNotification Alert)
{
    /// <summary>Returns false once another node may be sending this alert instead; null if none ever does.</summary>
    public Func<bool>? IsResponsible { get; init; }

    /// <summary>Those of its labels that name its rule and its origin, and so its group at a webhook.</summary>
    public LabelSet GroupLabels { get; init; } = LabelSet.Empty;

    /// <summary>The characters of its labels, annotations and link.</summary>
    public long Length => Alert.Labels.Canonical.Length + Alert.GeneratorUrl.Length + Alert.Annotations.Sum(text => (long)text.Key.Length + text.Value.Length);

    /// <summary>Returns it with other labels; null if there are none.</summary>
    public QueuedAlert? With(LabelSet? labels) => labels is { IsEmpty: false } ? this with { Alert = Alert with { Labels = labels } } : null;
}
