using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Chooses the <see cref="MqttSession.FormerFilters"/> that a connection unsubscribes again, and deletes their markers. For one connection.</summary>
/// <remarks>A crash of the broker can bring such a filter back with its markers, and so can a later snapshot of this server that has wanted it.</remarks>
internal sealed class FormerFilters(MqttOptions options, StoredSession session, SessionMarkers markers)
{
    private string[] _pending = [.. session.FormerFilters.Except(options.Filters)];

    /// <summary>Adds filters that were removed while their markers remained.</summary>
    public void Add(string[] filters) => _pending = [.. _pending.Union(filters)];

    /// <summary>Returns true if <see cref="TakeAsync"/> has work left.</summary>
    public bool AreDue(string[] answered) => Needless(answered) is not [];

    /// <summary>Returns those to unsubscribe now.</summary>
    /// <param name="answered">The filters that the connection has.</param>
    /// <param name="added">Those that it subscribes to at the same time.</param>
    /// <param name="cancellationToken">Aborts the deletion of markers.</param>
    public async Task<string[]> TakeAsync(string[] answered, string[] added, CancellationToken cancellationToken)
    {
        string[] needless = Needless([.. answered, .. added]);
        if (options.IsVersion5 || await markers.TryReleaseAsync(needless, cancellationToken))
        {
            _pending = [.. _pending.Except(needless)];
            return needless;
        }

        // The others wait for the deletion, but these would double messages.
        string[] overlapping = Array.FindAll(needless, filter => TopicFilters.OverlapsAny(filter, added));
        await markers.DeleteOrWarnAsync(overlapping, cancellationToken);
        return overlapping;
    }

    /// <summary>In MQTT 5, it deletes the markers of those that the broker reports it had, so that the others cause no connections.</summary>
    public Task CompleteAsync(string[] existing, CancellationToken cancellationToken) =>
        options.IsVersion5 ? markers.DeleteOrWarnAsync(existing, cancellationToken) : Task.CompletedTask;

    // If the broker has a former filter again, it lacks the replacement, so that must be subscribed first.
    private string[] Needless(string[] subscribed)
    {
        string[] missing = [.. options.Filters.Except(subscribed)];
        return Array.FindAll(_pending, filter => !TopicFilters.OverlapsAny(filter, missing));
    }
}
