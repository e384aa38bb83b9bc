using Tsdb.Monitoring.Silences;
using Tsdb.Monitoring.Webhooks;

namespace Tsdb.Monitoring.Notifying;

/// <summary>A webhook with its alerts and its schedule.</summary>
/// <param name="Name">Stands for it wherever it is shown.</param>
/// <param name="Config">Its URL and format.</param>
/// <param name="Tenants">Whose alerts it gets; the default tenant is the empty name.</param>
/// <param name="GroupWait">The pause before each message.</param>
/// <param name="RepeatInterval">The time after which a firing alert is reported again.</param>
/// <param name="ExternalUrl">Returns the URL of this server, which is known only once it listens.</param>
internal sealed record WebhookOptions(
    string Name, WebhookConfig Config, IReadOnlyList<string> Tenants, TimeSpan GroupWait, TimeSpan RepeatInterval, Func<string> ExternalUrl)
{
    /// <summary>The time between the messages of a group, until all its alerts have ended.</summary>
    public TimeSpan GroupInterval { get; init; }

    /// <summary>The silences that mute it; null if there are none.</summary>
    public ISilences? Silences { get; init; }

    /// <summary>The limit for a request, and for the last messages at a shutdown.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);
}
