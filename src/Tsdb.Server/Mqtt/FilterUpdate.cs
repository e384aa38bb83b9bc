using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Mqtt;

/// <summary>The subscriptions that the broker has answered.</summary>
/// <param name="Filters">Their filters.</param>
/// <param name="Refusal">What it has not granted; null if nothing.</param>
internal sealed record AnsweredFilters(string[] Filters, string? Refusal)
{
    public static AnsweredFilters None { get; } = new([], null);
}

/// <summary>Gives the session the filters of the patterns, on one connection. Single use.</summary>
/// <remarks>
/// Some brokers discard the backlog of a filter that is unsubscribed, and send two copies while it overlaps its replacement. Nothing marks the end of that
/// backlog, so such a filter is replaced only if the broker is known to keep it, or if an operator says so.
/// </remarks>
internal sealed class FilterUpdate(MqttOptions options, BrokerConnection connection, RetainedReplays replays, BrokerProbe probe, IHomeState state)
{
    public const string ReplacePath = "/api/v1/admin/mqtt/replace_filters";

    private readonly TaskCompletionSource<bool> _replacement = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string[] _outdated = [];
    private volatile bool _isConfirmed;
    private MqttSession _session = null!;
    private volatile Task _change = Task.CompletedTask;

    /// <summary>Those of this connection. Set it to those of one that has just ended, so that they cause no second replay.</summary>
    public AnsweredFilters Answered { get; set; } = AnsweredFilters.None;

    /// <summary>Completes when no subscription is on its way.</summary>
    public Task WhenAnswered => _change;

    public required SessionSilence Silence { private get; init; }

    /// <summary>Waits for a moment. Returns false if the connection has begun to end.</summary>
    public required Func<Task<bool>> TryPauseAsync { private get; init; }

    private bool MayReplace => _isConfirmed || probe.Product != BrokerProduct.Unknown;

    // In 3.1.1, a subscription replays the retained messages, which must follow the barrier to be told from the backlog.
    private bool MayReplay => connection.Barrier is not { IsPassed: false };

    /// <summary>Returns once nothing remains to be done, or the connection ends.</summary>
    /// <param name="session">The stored session.</param>
    /// <param name="isPresent">True if the broker has kept it.</param>
    /// <param name="report">Receives what is not subscribed; null if nothing.</param>
    /// <param name="cancellationToken">Aborts the update.</param>
    public async Task RunAsync(MqttSession session, bool isPresent, Action<string?> report, CancellationToken cancellationToken)
    {
        (_session, string[] wanted, string[] kept) = (session, options.Filters, isPresent ? session.Filters : []);
        _outdated = [.. kept.Except(wanted).Where(filter => TopicFilters.OverlapsAny(filter, wanted))];
        string[] replacing = Array.FindAll(wanted, filter => TopicFilters.OverlapsAny(filter, _outdated));
        string[] needed = [.. wanted.Except(replacing).Except(Answered.Filters.Intersect(kept))];
        string[] recorded = options.IsVersion5 ? [] : [.. needed.Intersect(kept)];
        try
        {
            await ChangeAsync([.. needed.Except(recorded)], [.. session.Filters.Except(wanted).Except(_outdated)], cancellationToken);
            await (_outdated is [] ? Task.CompletedTask : probe.IdentifyAsync());
            do
            {
                bool isSilent = Silence.HasLasted() && MayReplay;
                if (_outdated is not [] && MayReplace && MayReplay)
                {
                    await ChangeAsync(replacing, _outdated, cancellationToken);
                    _outdated = [];
                    report(Answered.Refusal);
                    _replacement.SetResult(true);
                }
                else if (isSilent && recorded is not [])
                {
                    // The broker may lack a recorded filter, as after a crash or a restore. A message shows that it does not.
                    await ChangeAsync([.. recorded.Intersect(replays.Silent)], [], cancellationToken);
                    recorded = [];
                }
                else if (isSilent && _session.Replaying is not null)
                {
                    await EndReplayAsync(cancellationToken);
                }

                report(_outdated is [] ? Answered.Refusal : DescribeWait(replacing));
            }
            while ((_outdated is not [] || recorded is not [] || _session.Replaying is not null) && await TryPauseAsync());
        }
        finally
        {
            _replacement.TrySetResult(false);
        }
    }

    /// <summary>Replaces the filters that wait for an operator. Returns false if there are none, or if the connection ends first.</summary>
    public Task<bool> TryReplaceAsync()
    {
        if (_outdated is [])
        {
            return Task.FromResult(false);
        }

        _isConfirmed = true;
        return _replacement.Task;
    }

    private string DescribeWait(string[] replacing) => MayReplace
        ? $"the session's backlog has not arrived yet, and must precede the subscription of {string.Join(", ", replacing)}"
        : $"the session has {string.Join(", ", _outdated)} instead of {string.Join(", ", replacing)}, because this broker may discard the backlog of a "
            + $"filter that is replaced; once that has arrived, send POST {ReplacePath}";

    private Task ChangeAsync(string[] added, string[] removed, CancellationToken cancellationToken) => _change = SendAsync(added, removed, cancellationToken);

    // A filter is recorded before it is subscribed and forgotten after it is unsubscribed, so that none remains after a crash.
    private async Task SendAsync(string[] added, string[] removed, CancellationToken cancellationToken)
    {
        _session = await _session.WithAsync([.. _session.Filters.Union(added)], state, cancellationToken);
        _session = options.IsVersion5 ? _session : await _session.WithReplayingAsync([.. (_session.Replaying ?? []).Union(added)], state, cancellationToken);
        replays.Expect(added);
        string? refusal = await connection.ChangeFiltersAsync(added, removed, cancellationToken);
        Answered = new AnsweredFilters([.. Answered.Filters.Union(added)], refusal ?? Answered.Refusal);
        _session = await _session.WithAsync([.. _session.Filters.Except(removed)], state, cancellationToken);
        Silence.Restart();
    }

    // The next connection must expect the rest of a replay that is interrupted. The ping shows that the silence is not that of a broken link.
    private async Task EndReplayAsync(CancellationToken cancellationToken)
    {
        await connection.PingAsync(cancellationToken);
        if (await TryPauseAsync() && Silence.HasLasted())
        {
            _session = await _session.WithReplayingAsync([], state, cancellationToken);
        }
    }
}
