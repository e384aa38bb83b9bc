using MQTTnet.Exceptions;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds out by <see cref="FilterMarkers"/>, and so without a replay, whether the broker has the session's filters. For one connection.</summary>
/// <remarks>
/// A server that needs no markers deletes them too when it removes a filter, since another state of it, such as a later snapshot, may have created them.
/// Calls throw <see cref="MqttCommunicationException"/> if the connection has ended. Only <see cref="DeleteOfStraysAsync"/> may overlap another.
/// </remarks>
internal sealed class SessionMarkers(MarkerClient client, BrokerConnection connection, StoredSession session, MqttReport report, TimeProvider time)
{
    /// <summary>Between the calls of <see cref="RefreshAsync"/>. Each marker is then visited well within an hour, after which a broker may expire it.</summary>
    public static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);

    private readonly HashSet<string> _verified = []; // the filters that this connection has, by a marker or a subscription
    private readonly HashSet<string> _intact = []; // those whose markers need no repair
    private readonly HashSet<string> _missing = []; // those that have lacked a marker

    /// <summary>True if markers are needed, or are yet to be deleted.</summary>
    public bool AreInUse => session.NeedsMarkers || session.Value.HasMarkers;

    private FilterMarkers Markers => new(client, session.Value.ClientId, ThrowIfEndedAsync);

    private bool AreAllowed => session.Value.AllowsMarkers == true;

    private string[] Marked => session.Value.MarkedFilters ?? [];

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Tests whether the broker keeps a second session, if that matters. It may end the connection, so store no message until it returns.</summary>
    public async Task TestBrokerAsync(CancellationToken cancellationToken)
    {
        // If another state of this server has used MQTT 5, the session may have expired and been replaced, while the markers have lasted.
        bool mayHaveExpired = NowMs - session.Value.ConnectedAtMs >= BrokerConnection.SessionExpiry.TotalMilliseconds;
        if (session.NeedsMarkers && (session.Value.MarkedFilters is null || mayHaveExpired))
        {
            await session.ChangeAsync(
                now => now with { MarkedFilters = [], GrantedTo = null, AllowsMarkers = AreAllowed ? true : null, MarkersDisplace = false },
                cancellationToken);
        }

        await RecordTimeAsync(cancellationToken);
        bool matters = AreInUse || (session.HasUnwantedFilters && session.IsAedes != true);
        await (matters && session.Value.AllowsMarkers is null ? TestAsync(cancellationToken) : Task.CompletedTask);
    }

    /// <summary>Corrects <see cref="StoredSession.IsGranted"/> before the connection subscribes, and returns the filters that need no renewal.</summary>
    /// <param name="granted">Those that the broker has just granted.</param>
    /// <param name="cancellationToken">Aborts the check.</param>
    public async Task<string[]> CheckAsync(string[] granted, CancellationToken cancellationToken)
    {
        if (!session.NeedsMarkers)
        {
            await ForgetAsync(cancellationToken);
            return granted;
        }

        _verified.UnionWith(granted);
        await AskAsync(cancellationToken);
        return [.. _verified];
    }

    /// <summary>Keeps the markers from expiring, and repeats what has failed. Returns false if the next connection must renew a filter.</summary>
    public async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        await (AreAllowed || session.Value.MarkersDisplace ? Task.CompletedTask : TestAsync(cancellationToken));
        await (session.NeedsMarkers ? AskAsync(cancellationToken) : ForgetAsync(cancellationToken));
        if (!_missing.IsSubsetOf(_verified))
        {
            return false;
        }

        await RecordTimeAsync(cancellationToken);
        await CompleteAsync([], cancellationToken);
        ReportOmissions();
        return true;
    }

    /// <summary>Creates the markers that filters lack.</summary>
    /// <param name="granted">The filters that the broker has granted on this connection.</param>
    /// <param name="cancellationToken">Aborts the creation.</param>
    public async Task CompleteAsync(string[] granted, CancellationToken cancellationToken)
    {
        _verified.UnionWith(granted);
        string[] lacking = session.NeedsMarkers && AreAllowed ? [.. session.WantedFilters.Intersect(_verified).Except(_intact)] : [];
        foreach (string filter in lacking)
        {
            await session.ChangeAsync(now => now with { HasMarkers = true }, cancellationToken);
            if (!await Markers.TryCreateAsync(filter, cancellationToken))
            {
                await ThrowIfEndedAsync(cancellationToken); // so that the next connection renews it, and tries again
                return;
            }

            await session.ChangeAsync(now => now with { MarkedFilters = [.. Marked.Union([filter])] }, cancellationToken);
            _intact.Add(filter);
        }
    }

    /// <summary>Reports whether a missing filter would go unnoticed.</summary>
    public void ReportOmissions()
    {
        bool isProtected = AreAllowed && session.WantedFilters.All(filter => _verified.Contains(filter) && Marked.Contains(filter));
        report.OmitsRenewals(session.NeedsMarkers && session.IsGranted && !isProtected);
    }

    /// <summary>Deletes the markers of filters. Returns false if these must stay, because a rollback of this server would trust a remaining one.</summary>
    public async Task<bool> TryReleaseAsync(string[] filters, CancellationToken cancellationToken)
    {
        if (session.Value is { HasMarkers: true, MarkersDisplace: false })
        {
            return await TryDeleteAsync(filters, cancellationToken);
        }

        await DeleteOrWarnAsync(filters, cancellationToken); // waiting could last for good, on a broker that keeps none
        return true;
    }

    /// <summary>Deletes the markers of filters that are removed in any case. If one may remain, it warns and returns false.</summary>
    public async Task<bool> DeleteOrWarnAsync(string[] filters, CancellationToken cancellationToken)
    {
        bool areDeleted = await TryDeleteAsync(filters, cancellationToken);
        await session.ChangeAsync(now => now with { MarkedFilters = now.MarkedFilters?.Except(filters).ToArray() }, cancellationToken);
        report.MayLeaveMarkers(areDeleted || session.IsAedes == true ? [] : filters);
        return areDeleted;
    }

    /// <summary>Does that for filters whose removal was not foreseen. It may end the connection, so store no message until it returns.</summary>
    public async Task DeleteOfStraysAsync(string[] filters, CancellationToken cancellationToken)
    {
        await (session.Value.AllowsMarkers is null ? TestAsync(cancellationToken) : Task.CompletedTask);
        await DeleteOrWarnAsync(filters, cancellationToken);
    }

    private Task RecordTimeAsync(CancellationToken cancellationToken) =>
        session.NeedsMarkers ? session.ChangeAsync(now => now with { ConnectedAtMs = NowMs }, cancellationToken) : Task.CompletedTask;

    private async Task TestAsync(CancellationToken cancellationToken)
    {
        await connection.PingAsync(cancellationToken); // whose response follows the QoS 0 backlog that a takeover would discard
        string marker = FilterMarkers.NameOf(session.Value.ClientId, $"{Guid.NewGuid()}", 't', 0);
        bool? wasPresent = await client.VisitAsync(marker, cancellationToken);
        bool hasTakenOver = wasPresent ?? false;
        bool hasEnded = wasPresent is false && !await connection.RespondsAsync(cancellationToken);
        bool isIndependent = wasPresent is false && !hasEnded;
        bool isKept = isIndependent && await client.VisitAsync(marker, cancellationToken) is true;
        bool isDeleted = isIndependent && await client.TryDeleteAsync(marker, cancellationToken);
        await (hasTakenOver || hasEnded ? Task.CompletedTask : connection.PingAsync(cancellationToken)); // a broken link says nothing about the broker

        // The link may have cut a new connection, so only the end of one that has lasted until a refresh is final.
        bool hasLasted = session.Value.AllowsMarkers is false;
        bool displaces = hasTakenOver || (hasEnded && hasLasted);
        await session.ChangeAsync(now => now with { AllowsMarkers = isKept && isDeleted, MarkersDisplace = displaces }, cancellationToken);
        if (!await connection.RespondsAsync(cancellationToken))
        {
            throw new MqttCommunicationException("the connection has ended while the server tested whether the broker accepts a second one, for markers");
        }
    }

    private async Task AskAsync(CancellationToken cancellationToken)
    {
        string[] asked = AreAllowed ? [.. session.WantedFilters.Intersect(Marked)] : [];
        Dictionary<string, MarkerFinding> findings = [];
        foreach (string filter in asked.TakeWhile(_ => !findings.ContainsValue(MarkerFinding.Unanswered)))
        {
            findings[filter] = await Markers.AskAsync(filter, session.Value.NextMarker, cancellationToken);
        }

        _intact.ExceptWith(findings.Keys);
        _intact.UnionWith(Having(MarkerFinding.Intact));
        _verified.UnionWith(Having(MarkerFinding.Intact, MarkerFinding.Damaged));
        string[] missing = [.. Having(MarkerFinding.Absent).Except(_verified)]; // the marker of a verified filter has only expired
        if (missing is not [])
        {
            _missing.UnionWith(missing);
            report.SessionLost($"the broker lacks a marker of {string.Join(", ", missing)}, so it or this server may have returned to another state");
            await session.ChangeAsync(now => now with { GrantedTo = null, MarkedFilters = [.. Marked.Except(missing)] }, cancellationToken);
        }

        if (asked is not [])
        {
            int step = findings.ContainsValue(MarkerFinding.Unanswered) ? 0 : 1; // or lasting silence would leave every marker guarded
            await session.ChangeAsync(now => now with { NextMarker = (now.NextMarker + step) % FilterMarkers.Count }, cancellationToken);
            await ThrowIfEndedAsync(cancellationToken);
        }

        if (!session.IsGranted) // so the filters that are not verified are renewed, and get new markers
        {
            await session.ChangeAsync(now => now with { MarkedFilters = [.. Marked.Intersect(_verified)] }, cancellationToken);
        }

        IEnumerable<string> Having(params MarkerFinding[] kinds) => findings.Keys.Where(filter => kinds.Contains(findings[filter]));
    }

    private async Task ForgetAsync(CancellationToken cancellationToken)
    {
        await session.ChangeAsync(now => now with { MarkedFilters = null }, cancellationToken);
        if (session.Value.HasMarkers && await TryDeleteAsync([.. session.Value.Filters, .. session.FormerFilters], cancellationToken))
        {
            await session.ChangeAsync(now => now with { HasMarkers = false }, cancellationToken);
        }
    }

    private async Task<bool> TryDeleteAsync(string[] filters, CancellationToken cancellationToken) =>
        filters is [] || (AreAllowed && await Markers.TryDeleteAsync(filters, cancellationToken));

    // A marker's connection may have ended it, so the next connection tests the broker again.
    private async Task ThrowIfEndedAsync(CancellationToken cancellationToken)
    {
        if (!await connection.RespondsAsync(cancellationToken))
        {
            await session.ChangeAsync(now => now with { AllowsMarkers = null }, cancellationToken);
            throw new MqttCommunicationException(connection.EndReason ?? "the broker does not respond");
        }
    }
}
