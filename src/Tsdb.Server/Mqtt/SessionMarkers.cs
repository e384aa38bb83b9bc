using MQTTnet.Exceptions;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds out by <see cref="FilterMarkers"/>, and so without a replay, whether the broker has the session's filters. For one connection.</summary>
/// <remarks>
/// A server that needs no markers deletes them too when it removes a filter or creates the session, since another state of it, such as a later snapshot, may
/// have created them. Calls throw <see cref="MqttCommunicationException"/> if the connection has ended.
/// Only <see cref="DeleteOfStraysAsync"/> may overlap another.
/// </remarks>
internal sealed class SessionMarkers(MarkerClient client, BrokerConnection connection, StoredSession session, SessionGuard guard, MqttReport report)
{
    /// <summary>Between the calls of <see cref="RefreshAsync"/>. Each marker is then visited well within an hour, after which a broker may expire it.</summary>
    public static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);

    private readonly HashSet<string> _verified = []; // the filters that this connection has, by a marker or a subscription
    private readonly HashSet<string> _intact = []; // those whose markers need no repair
    private readonly HashSet<string> _missing = []; // those that have lacked a marker

    public MarkerTest Test { get; } = new(client, connection, session, guard, report);

    private MarkerGenerations Generations => field ??= new(client, session.Value.ClientId, ThrowIfEndedAsync);

    private bool AreAllowed => session.Value.AllowsMarkers == true;

    private bool AreReliedOn => session.NeedsMarkers && session.Value.Generation is not null;

    private string[] Marked => session.Value.MarkedFilters ?? [];

    /// <summary>Corrects <see cref="StoredSession.IsGranted"/> before the connection subscribes, and returns the filters that need no renewal.</summary>
    /// <param name="granted">Those that the broker has just granted.</param>
    /// <param name="cancellationToken">Aborts the check.</param>
    public async Task<string[]> CheckAsync(string[] granted, CancellationToken cancellationToken)
    {
        _verified.UnionWith(granted);
        await (session.NeedsMarkers ? AskAsync(cancellationToken) : session.ChangeAsync(now => now with { MarkedFilters = null }, cancellationToken));
        return [.. _verified];
    }

    /// <summary>Keeps the markers from expiring, and repeats what has failed. Returns false if the next connection must renew a filter.</summary>
    public async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        await (AreAllowed || session.Value.MarkersDisplace ? Task.CompletedTask : Test.RunAsync(cancellationToken));
        await (session.NeedsMarkers ? AskAsync(cancellationToken) : TryCheckGuardAsync(cancellationToken));
        await TryEndStaleAsync(cancellationToken);
        await guard.DeleteAsync(ThrowIfEndedAsync, cancellationToken);
        if (!_verified.IsSupersetOf(_missing.Intersect(session.WantedFilters)))
        {
            return false;
        }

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
        FilterMarkers? markers = lacking is [] ? null : await TryOpenGenerationAsync(cancellationToken);
        foreach (string filter in lacking)
        {
            if (markers is null || !await markers.TryCreateAsync(filter, cancellationToken))
            {
                await ThrowIfEndedAsync(cancellationToken); // so that the next connection renews it, and tries again
                return;
            }

            await session.ChangeAsync(now => now with { MarkedFilters = [.. Marked.Union([filter])] }, cancellationToken);
            _intact.Add(filter);
        }
    }

    /// <summary>Ends the markers that may have outlasted their session, or are no longer needed. If stale ones may remain, it warns.</summary>
    public async Task EndStaleAsync(CancellationToken cancellationToken)
    {
        await (session.NeedsMarkers ? Task.CompletedTask : TryCheckGuardAsync(cancellationToken));
        await TryEndStaleAsync(cancellationToken);
        await guard.DeleteAsync(ThrowIfEndedAsync, cancellationToken);
        ReportStale();
        if (session.Value.HasStaleMarkers && !session.UsesMarkers) // on a broker that may never keep any
        {
            guard.SetExplained(false);
            await session.ChangeAsync(now => now with { HasStaleMarkers = false }, cancellationToken);
        }
    }

    /// <summary>Warns if stale markers are yet to be ended.</summary>
    public void ReportStale() => report.MayLeaveGenerations(session.Value.HasStaleMarkers && session.IsAedes != true);

    /// <summary>Reports whether a missing filter would go unnoticed.</summary>
    public void ReportOmissions()
    {
        bool isProtected = AreAllowed && session.WantedFilters.All(filter => _verified.Contains(filter) && Marked.Contains(filter));
        report.OmitsRenewals(session.NeedsMarkers && session.IsGranted && !isProtected);
    }

    /// <summary>Deletes the markers of filters. Returns false if these must stay, because a rollback of this server would trust a remaining one.</summary>
    public async Task<bool> TryReleaseAsync(string[] filters, CancellationToken cancellationToken)
    {
        if (session.Value is { Generation: not null, MarkersDisplace: false })
        {
            return await TryDeleteAsync(filters, cancellationToken);
        }

        await DeleteOrWarnAsync(filters, cancellationToken); // waiting could last indefinitely, on a broker that keeps none
        return true;
    }

    /// <summary>Deletes the markers of filters that are removed in any case. If one may remain, it warns and returns false.</summary>
    public async Task<bool> DeleteOrWarnAsync(string[] filters, CancellationToken cancellationToken)
    {
        bool areDeleted = await TryDeleteAsync(filters, cancellationToken);
        bool keepsGuard = !areDeleted && guard.Exists && !AreReliedOn; // so that no snapshot trusts them
        await session.ChangeAsync(
            now => now with { MarkedFilters = now.MarkedFilters?.Except(filters).ToArray(), HasStaleMarkers = now.HasStaleMarkers || keepsGuard },
            cancellationToken);
        report.MayLeaveMarkers(areDeleted || session.IsAedes == true ? [] : filters);
        return areDeleted;
    }

    /// <summary>Does that for filters whose removal was not foreseen. It may run the <see cref="Test"/>.</summary>
    public async Task DeleteOfStraysAsync(string[] filters, CancellationToken cancellationToken)
    {
        await Test.RunIfDueAsync(cancellationToken);
        await DeleteOrWarnAsync(filters, cancellationToken);
    }

    private async Task AskAsync(CancellationToken cancellationToken)
    {
        bool isLost = session.Value.HasStaleMarkers && !session.IsGranted; // and so is subscribed at once
        if (!isLost && await TryCheckGuardAsync(cancellationToken) && session.Value is { Generation: int generation, HasStaleMarkers: false })
        {
            bool isAnswered = await AskAsync(generation, cancellationToken);
            int step = isAnswered ? 1 : 0; // or lasting silence would leave every marker guarded
            await session.ChangeAsync(now => now with { NextMarker = (now.NextMarker + step) % FilterMarkers.Count }, cancellationToken);
            await ThrowIfEndedAsync(cancellationToken);
        }

        if (!session.IsGranted) // so the filters that are not verified are renewed, and get new markers
        {
            await session.ChangeAsync(now => now with { MarkedFilters = [.. Marked.Intersect(_verified)] }, cancellationToken);
        }
    }

    // Returns false if the broker has not answered.
    private async Task<bool> AskAsync(int generation, CancellationToken cancellationToken)
    {
        MarkerFinding ofGeneration = await Generations.AskAsync(generation, session.Value.NextMarker, cancellationToken);
        if (ofGeneration is MarkerFinding.Absent || (ofGeneration is MarkerFinding.Inconclusive && !session.IsGranted))
        {
            await NoteMissingAsync(ofGeneration is MarkerFinding.Absent ? session.ServingFilters : [], cancellationToken);
            await session.ChangeAsync(now => now with { Generation = null, MarkedFilters = [] }, cancellationToken);
            _intact.Clear();
            await Generations.DiscardAsync(generation, session.Value.Filters, cancellationToken);
        }

        if (ofGeneration is not MarkerFinding.Intact)
        {
            return ofGeneration is not MarkerFinding.Unanswered;
        }

        await guard.DeleteAsync(ThrowIfEndedAsync, cancellationToken); // early, since one that a stop leaves causes a replay
        Dictionary<string, MarkerFinding> findings = [];
        foreach (string filter in session.ServingFilters.Intersect(Marked).TakeWhile(_ => !findings.ContainsValue(MarkerFinding.Unanswered)))
        {
            findings[filter] = await Generations.MarkersOf(generation).AskAsync(filter, session.Value.NextMarker, cancellationToken);
        }

        _intact.ExceptWith(findings.Keys);
        _intact.UnionWith(Having(MarkerFinding.Intact));
        _verified.UnionWith(Having(MarkerFinding.Intact, MarkerFinding.Damaged));
        await NoteMissingAsync(Having(MarkerFinding.Absent), cancellationToken);
        return !findings.ContainsValue(MarkerFinding.Unanswered);

        IEnumerable<string> Having(params MarkerFinding[] kinds) => findings.Keys.Where(filter => kinds.Contains(findings[filter]));
    }

    // Distrusts all markers for a guard that another run has left. Returns false if that is unknown.
    private async Task<bool> TryCheckGuardAsync(CancellationToken cancellationToken)
    {
        bool? isUnexplained = AreAllowed ? await guard.IsUnexplainedAsync(ThrowIfEndedAsync, cancellationToken) : null;
        if (isUnexplained is not true)
        {
            return isUnexplained is not null;
        }

        string[] doubted = AreReliedOn || (session.NeedsMarkers && guard.IsForeign) ? [.. session.ServingFilters.Except(_verified)] : [];
        if (doubted is not [] || guard.IsForeign)
        {
            report.SessionLost("a run of this server has not completed its connection, and may have replaced a lost session by an empty one");
        }

        await session.ChangeAsync(now => (doubted is [] ? now : now.WithoutFindings()) with { HasStaleMarkers = true }, cancellationToken);
        guard.SetExplained(true);
        _missing.UnionWith(doubted);
        _intact.Clear();
        return true;
    }

    private async Task NoteMissingAsync(IEnumerable<string> unmarked, CancellationToken cancellationToken)
    {
        string[] missing = [.. unmarked.Except(_verified)]; // the marker of a verified filter has only expired
        if (missing is not [])
        {
            _missing.UnionWith(missing);
            report.SessionLost($"the broker lacks a marker of {string.Join(", ", missing)}, so it or this server may have returned to another state");
            await session.ChangeAsync(now => now with { GrantedTo = null, MarkedFilters = [.. Marked.Except(missing)] }, cancellationToken);
        }
    }

    // It also ends a generation that is no longer needed. Returns false if stale markers may remain.
    private async Task<bool> TryEndStaleAsync(CancellationToken cancellationToken)
    {
        int? own = session.Value.Generation;
        bool isDue = session.Value.HasStaleMarkers || (!session.NeedsMarkers && own is not null);
        if (isDue && AreAllowed && await Generations.TryEndAllAsync(own, session.Value.Filters, cancellationToken))
        {
            await session.ChangeAsync(now => now with { Generation = null, HasStaleMarkers = false }, cancellationToken);
            guard.SetExplained(true);
        }

        return !session.Value.HasStaleMarkers;
    }

    private async Task<FilterMarkers?> TryOpenGenerationAsync(CancellationToken cancellationToken)
    {
        if (!await TryEndStaleAsync(cancellationToken))
        {
            return null;
        }

        if (session.Value.Generation is null && await Generations.TryJoinAsync(session.Value.NextMarker, cancellationToken) is int joined)
        {
            await session.ChangeAsync(now => now with { Generation = joined }, cancellationToken);
        }

        report.LacksGeneration(Generations.AreExhausted);
        return session.Value.Generation is int generation ? await Generations.TryOpenAsync(generation, cancellationToken) : null;
    }

    // Stale ones are all about to be ended.
    private async Task<bool> TryDeleteAsync(string[] filters, CancellationToken cancellationToken) =>
        filters is [] || (AreAllowed && (session.Value.HasStaleMarkers || await Generations.TryDeleteAsync(filters, cancellationToken)));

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
