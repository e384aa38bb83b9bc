using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Compaction;

/// <summary>Decides what retention may remove, while this node is a primary or a single server. Used only by the worker that removes blocks.</summary>
internal sealed class RetentionDecider(
    LoggedRetention logged, RetentionGrace grace, RetentionSettings own, PublishedBlocks published, SpaceBudget space, EngineAppender appender,
    SequenceCounter sequence, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new(); // orders changes of the settings; taken before the history's lock
    private volatile RetentionSettings _own = own;
    private volatile RetentionSettings? _refreshed;
    private object? _decidedLimits;
    private bool _hadLimits;
    private bool _isFailing;
    private volatile bool _isRequested;

    public LoggedRetention Logged => logged;

    /// <summary>Reads the cluster's settings, by which other nodes may already accept writes. Returns null until this node knows its role.</summary>
    public Func<CancellationToken, Task<RetentionSettings?>>? ReadCommitted { private get; init; }

    /// <summary>Adopts the present policies of a sharded cluster, and returns false if they are unavailable.</summary>
    public Func<CancellationToken, Task<bool>>? RefreshPolicies { private get; set; }

    /// <summary>Returns true if a cluster member counts its disk as full, which it does before writes fail.</summary>
    public Func<bool> IsDiskFull { private get; set; } = () => false;

    /// <summary>True if the settings that came with the data are lost, and no operator has acknowledged that.</summary>
    public bool AreSettingsLost { private get; init; }

    /// <summary>True if nothing may be removed, because this node's settings may be outdated and no cluster supplies others.</summary>
    public bool IsSuspended => AreSettingsLost && appender.Replicas is null;

    /// <summary>True while a full disk stops writes or flushes.</summary>
    public bool IsOutOfSpace => grace.IsOutOfSpace || IsDiskFull();

    public SpaceBudget Space => space;

    private RetentionHistory History => grace.History;

    /// <summary>Makes the next decision due. Safe for concurrent use.</summary>
    public void Request() => _isRequested = true;

    /// <summary>Replaces this node's settings. Safe for concurrent use.</summary>
    public void Change(RetentionSettings settings)
    {
        lock (_gate)
        {
            (_own, _refreshed) = (settings, null);
            space.Share.LimitBytes = settings.MaxBytes;
            History.Set(settings);
        }

        Request();
    }

    /// <summary>Logs a decision if one is due and possible.</summary>
    /// <param name="isOrdered">True if an operator has ordered this node to delete what it hides.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task DecideAsync(bool isOrdered, CancellationToken cancellationToken)
    {
        await DedicatedThread.RunAsync(grace.Review).ConfigureAwait(false);
        SequenceNumber through = sequence.Last; // before the refresh, which then shows every extension that these writes relied on
        RetentionDecision draft = Draft(History.Policy, hasPolicies: true);
        _hadLimits |= draft.HasLimits;
        if (IsSuspended || !IsDue(draft))
        {
            return;
        }

        bool isPrimary = false;
        try
        {
            appender.Replicas?.ThrowIfTooFew();
            isPrimary = true;
            await LogAsync(through, cancellationToken).ConfigureAwait(false);
            _isFailing = false;
        }
        catch (Exception failure) when (failure is TsdbException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            if (IsOutOfSpace && (isOrdered || appender.Replicas is null))
            {
                int extensions = History.Extensions; // retention must be able to free a disk that has no room for its record
                logged.Adopt(Draft(History.Policy, hasPolicies: true), through, extensions);
            }
            else if (isPrimary && !_isFailing)
            {
                _isFailing = true;
                RetentionLog.Paused(log, failure.Message);
            }
        }
    }

    private async Task LogAsync(SequenceNumber through, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(RefreshTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        if (ReadCommitted is not null)
        {
            if (await ReadCommitted(linked.Token).ConfigureAwait(false) is not { } committed)
            {
                return;
            }

            lock (_gate)
            {
                History.Set(_refreshed = _own.Union(committed));
            }
        }

        bool hasPolicies = RefreshPolicies is null || await RefreshPolicies(linked.Token).ConfigureAwait(false);
        (int extensions, RemovalPolicy policy) = (History.Extensions, History.Policy);
        RetentionDecision decision = Draft(policy, hasPolicies);
        _isRequested = false;
        await logged.WriteAsync(decision, cancellationToken).ConfigureAwait(false);
        logged.Adopt(decision, through, extensions);
        _decidedLimits = policy.Limits;
    }

    private RetentionDecision Draft(RemovalPolicy policy, bool hasPolicies)
    {
        RetentionSettings settings = _refreshed ?? _own;

        // The limits are those of this node's own setting. If the cluster has since chosen to enforce fewer policies, none expires until the restart.
        bool enforcesPolicies = hasPolicies && settings.Policies >= _own.Policies;
        IEnumerable<RetentionScope> omitted = enforcesPolicies ? [] : policy.Limits.Keys.OfType<PolicyScope>();
        bool isFull = IsOutOfSpace;
        long maxBytes = space.BlockLimit(policy.FormerSizes.Where(_ => !isFull).Select(size => size.Limit.MaxBytes).Append(settings.MaxBytes).Max(), isFull);
        long oversizeNs = Oversize(maxBytes).Select(block => block.Range.MaxTimeNs).Append(logged.OversizeThroughNs).Max();
        var periods = RemovalPolicy.At(
            policy.Time, policy.Limits.RemoveRange(omitted.Append(new SizeScope())), policy.Former.RemoveAll(former => former.Scope is SizeScope));
        return new RetentionDecision(periods, History.Grace, History.Now, maxBytes, oversizeNs);
    }

    // The horizons move all the time. Between renewals, only a whole block or new old data is worth a record.
    private bool IsDue(RetentionDecision draft)
    {
        TimeSpan age = draft.Policy.Time - logged.Last.Policy.Time;
        return _hadLimits && (_isRequested || _decidedLimits != History.Policy.Limits || age < TimeSpan.Zero || age >= RenewalInterval
            || Oversize(draft.MaxBytes).Count > 0 || BlockExpiry.MetasOf(published).Any(RemovesMore));

        bool RemovesMore(BlockMeta block) => (draft.Of(block).IsExpired(block) && !logged.Of(block).IsExpired(block))
            || (block.Range.MinTimeNs < draft.Of(block).AllKeptFromNs && logged.Covering(block.MaxSequence) is var last
                && (last == RetentionDecision.None || last.CountRunning(block) != draft.CountRunning(block)));
    }

    private IReadOnlyList<BlockMeta> Oversize(long maxBytes) => ExpiredBlocks.Beyond(maxBytes, BlockExpiry.MetasOf(published));
}
