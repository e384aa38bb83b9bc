using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>Evaluates an alerting rule: the life cycle of its alerts, and their notifications.</summary>
internal sealed class AlertingState(RuleOutput output, AlertMemory memory) : RuleState(output)
{
    // A resolved alert is repeated for this long, in case an Alertmanager missed it.
    private const long ResolvedRetentionMs = 15 * 60_000;

    private readonly Dictionary<LabelSet, TrackedAlert> _alerts = [];
    private volatile string? _restoredQuery;
    private long? _lastSoundMs; // the last evaluation that had all its data, and was written

    /// <summary>True if the last result lacked unavailable data.</summary>
    public bool IsPartial { get; private set; }

    /// <summary>The expression for which the stored alerts were last read. Another one may produce alerts that another rule has had. Thread-safe.</summary>
    public string? RestoredQuery
    {
        get => _restoredQuery;
        set => _restoredQuery = value;
    }

    /// <summary>Adds a stored alert, and returns the candidate with its labels; null if the rule has that alert, or no memory for it.</summary>
    public TrackedAlert? AddCandidate(TrackedAlert stored)
    {
        LabelSet labels = stored.Instance.Labels;
        return (_alerts.TryGetValue(labels, out TrackedAlert? known) ? known.State == AlertState.Inactive : memory.TryTake(stored.Bytes))
            ? _alerts[labels] = stored
            : null;
    }

    /// <summary>Returns the candidates that the rule produces at a time, without changing them.</summary>
    public async Task<IEnumerable<AlertInstance>> FindCandidatesAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken) =>
        (await ExpandAsync(rule, run, findsOnlyCandidates: true, cancellationToken).ConfigureAwait(false)).Alerts.Values;

    /// <summary>Publishes the restored alerts, as if the evaluation that stored them had been its own.</summary>
    public void AssumeWritten(Rule rule, EvaluationRun last)
    {
        SetOutput(rule, last);
        Output.AssumeWritten(last.SampleMs);
        Status = Status with { Alerts = ActiveAlerts() };
        Account();
    }

    /// <inheritdoc/>
    public override async Task<string?> EvaluateAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        if (run.IsRestoring is not null && RestoredQuery != rule.Query)
        {
            throw new UnavailableException("The stored alerts of the rule cannot be read yet.", TimeSpan.FromSeconds(1));
        }

        try
        {
            (Dictionary<LabelSet, AlertInstance> present, string? shortfall, bool isPartial) =
                await ExpandAsync(rule, run, findsOnlyCandidates: false, cancellationToken).ConfigureAwait(false);
            Advance(present, rule, run);
            NoteOutage(run);
            IsPartial = isPartial;

            // An absent alert may be in a shard group that is down, or have moved to the rule that is being restored.
            if (_alerts.Count > present.Count && !isPartial && run.IsRestoring?.Invoke(rule.Name) != true)
            {
                await EndAbsentAsync(present, rule, run, isShortOfMemory: shortfall is not null, cancellationToken).ConfigureAwait(false);
            }

            if (run.Group.Limit > 0 && Active().Count() is int count && count > run.Group.Limit)
            {
                _alerts.Clear();
                throw new QueryExecutionException($"exceeded limit of {run.Group.Limit} with {count} alerts");
            }

            SetOutput(rule, run);
            return shortfall;
        }
        finally
        {
            Account();
        }
    }

    /// <summary>Called once the output of an evaluation is written.</summary>
    public void OnWritten(EvaluationRun run) => _lastSoundMs = IsPartial ? _lastSoundMs : run.TimeMs;

    /// <inheritdoc/>
    public override async Task EndAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        foreach (TrackedAlert alert in Active())
        {
            if (run.Environment.ResolvesRemoved)
            {
                (alert.ResolvedAtMs, alert.LastSentMs) = (run.TimeMs, null);
            }
            else if (alert.Series is { } series)
            {
                Output.Forget(series.ForState); // the rule may be on its way to another file or node
            }
        }

        if (run.Environment.ResolvesRemoved)
        {
            await NotifyAsync(rule, run, cancellationToken).ConfigureAwait(false);
        }

        await base.EndAsync(rule, run, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override void Release()
    {
        base.Release();
        memory.Reset(0);
    }

    /// <summary>Returns the pending and firing alerts.</summary>
    public Alert[] ActiveAlerts() => _alerts.Count == 0 ? [] :
    [
        .. Active().Select(alert =>
            new Alert(alert.Instance.Labels, alert.Instance.Annotations, alert.State, alert.Instance.Value, alert.ActiveAtMs, alert.KeepFiringSinceMs)
            {
                FiredAt = alert.FiredAtMs is { } firedAtMs ? DateTimeOffset.FromUnixTimeMilliseconds(firedAtMs) : null,
            }),
    ];

    /// <summary>Sends the alerts that have changed or are due for a repeat. If the sink fails, they are due again at the next evaluation.</summary>
    public async ValueTask NotifyAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        long resendMs = (long)run.Environment.ResendDelay.TotalMilliseconds;
        if (run.Environment.Sink is not { } sink || _alerts.Values.Where(IsDue).ToArray() is not [_, ..] due)
        {
            return;
        }

        string url = run.Environment.ExternalUrl.TrimEnd('/') + rule.Link;
        long expiryMs = run.TimeMs + (4 * Math.Max(resendMs, run.Group.IntervalMs));
        AlertNotification[] notifications =
        [
            .. due.Select(alert => new AlertNotification(
                alert.Instance.Labels, alert.Instance.Annotations, DateTimeOffset.FromUnixTimeMilliseconds(alert.FiredAtMs!.Value),
                DateTimeOffset.FromUnixTimeMilliseconds(alert.ResolvedAtMs ?? expiryMs), alert.ResolvedAtMs is not null, url)),
        ];
        try
        {
            await sink.SendAsync(notifications, cancellationToken).ConfigureAwait(false);
            Array.ForEach(due, alert => alert.LastSentMs = run.TimeMs);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            run.Environment.Logger.SinkFailed(error, run.Group.Key, rule.Name);
        }

        bool IsDue(TrackedAlert alert) => alert is { FiredAtMs: not null, IsCandidate: false } && !(alert.LastSentMs + resendMs >= run.TimeMs)
            && !IsContinuedByOther(alert);
    }

    // An alert is its labels, so it is not resolved while another rule has it firing.
    private bool IsContinuedByOther(TrackedAlert alert) =>
        alert is { State: AlertState.Inactive, Series: { } series } && Output.IsHeldByOther(series.Alerts.Labels);

    private static bool SurvivesAbsence(TrackedAlert alert, Rule rule, EvaluationRun run, Lazy<InputRecovery> recovery)
    {
        // Until its inputs are complete again, the absence of a restored alert says nothing.
        bool isHeld = IsWithin(alert, run, outageMs => recovery.Value.After(outageMs))
            || (alert.Inputs != InputState.Complete && IsWithin(alert, run, outageMs => recovery.Value.ForSamplesAfter(outageMs)));
        if (alert.State != AlertState.Firing)
        {
            return alert.ResolvedAtMs is null ? isHeld : run.TimeMs - alert.ResolvedAtMs <= ResolvedRetentionMs;
        }

        alert.KeepFiringSinceMs ??= rule.KeepFiringFor > TimeSpan.Zero ? run.TimeMs : null;
        if (!isHeld && !(run.TimeMs - alert.KeepFiringSinceMs < rule.KeepFiringFor.TotalMilliseconds))
        {
            (alert.ResolvedAtMs, alert.LastSentMs) = (run.TimeMs, null);
            if (ReasonOf(alert, rule) is { } reason)
            {
                alert.Instance = alert.Instance with { Annotations = EndReasons.With(alert.Instance.Annotations, reason) };
            }
        }

        return true;
    }

    private static string? ReasonOf(TrackedAlert alert, Rule rule) => alert switch
    {
        { Link: { } link } when link != rule.Link => EndReasons.NoRule,
        { Inputs: InputState.Missing } => EndReasons.NoData,
        _ => null,
    };

    // Returns true if an alert is restored, and a time that depends on the length of the outage has not passed since.
    private static bool IsWithin(TrackedAlert alert, EvaluationRun run, Func<long, long> lengthMs) =>
        alert.Restored is var (atMs, outageMs) && run.TimeMs < Math.Max(run.ResumedMs, atMs) + lengthMs(outageMs);

    private async Task<(Dictionary<LabelSet, AlertInstance> Alerts, string? Shortfall, bool IsPartial)> ExpandAsync(
        Rule rule, EvaluationRun run, bool findsOnlyCandidates, CancellationToken cancellationToken)
    {
        (Dictionary<LabelSet, AlertInstance>, string?, bool) result = await run.RunAlertingAsync(
            rule.Expression, slot => new AlertExpander(rule, run, slot, _alerts, memory).Evaluate(findsOnlyCandidates), cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested(); // the expander takes it for a timeout
        return result;
    }

    private void Advance(Dictionary<LabelSet, AlertInstance> present, Rule rule, EvaluationRun run)
    {
        foreach ((LabelSet labels, AlertInstance instance) in present)
        {
            if (instance.FormerLabels is { } former && _alerts.Remove(former, out TrackedAlert? pending))
            {
                (_alerts[labels], pending.Series) = (pending, null);
            }

            if (!_alerts.TryGetValue(labels, out TrackedAlert? alert) || alert.ResolvedAtMs is not null)
            {
                _alerts[labels] = alert = new TrackedAlert(instance, run.TimeMs);
            }

            // Until it is sent again, messages about its group quote it with the text of the former rule. Files keep the timing of Prometheus.
            if (run.Group.IsPosted && alert.Link != rule.Link)
            {
                alert.LastSentMs = null;
            }

            (alert.Instance, alert.KeepFiringSinceMs, alert.IsCandidate) = (instance, null, false);
            (alert.Inputs, alert.Link) = (InputState.Complete, rule.Link);
            alert.FiredAtMs ??= run.TimeMs - alert.ActiveAtMs >= rule.For.TotalMilliseconds ? run.TimeMs : null;
        }
    }

    // While a shard group was down, the disk full or the process suspended, samples were lost, and so were those of ALERTS that keep an alert firing.
    private void NoteOutage(EvaluationRun run)
    {
        if (run.TimeMs - _lastSoundMs is { } gapMs && gapMs > 2 * run.Group.IntervalMs)
        {
            foreach (TrackedAlert alert in _alerts.Values.Where(alert => alert.State == AlertState.Firing))
            {
                alert.Restored = (run.TimeMs, gapMs);
            }
        }
    }

    private async Task EndAbsentAsync(
        Dictionary<LabelSet, AlertInstance> present, Rule rule, EvaluationRun run, bool isShortOfMemory, CancellationToken cancellationToken)
    {
        var recovery = new Lazy<InputRecovery>(() => InputRecovery.Of(rule, run.AllGroups(), run.Environment.Lookback));
        TrackedAlert[] doubtful =
        [
            .. _alerts.Values.Where(alert => alert.State == AlertState.Firing && !present.ContainsKey(alert.Instance.Labels)
                && (alert.Inputs != InputState.Complete || IsWithin(alert, run, outageMs => recovery.Value.ForSamplesAfter(outageMs)))),
        ];
        if (doubtful.Length > 0)
        {
            await InputPresence.CheckAsync(doubtful, rule, run, cancellationToken).ConfigureAwait(false);
        }

        foreach ((LabelSet labels, TrackedAlert alert) in _alerts)
        {
            if (present.ContainsKey(labels))
            {
                continue;
            }

            bool isKept = SurvivesAbsence(alert, rule, run, recovery);
            if (!isKept || (isShortOfMemory && alert.LastSentMs >= alert.ResolvedAtMs))
            {
                _alerts.Remove(labels);
            }
        }
    }

    private void Account() => memory.Reset(_alerts.Values.Sum(alert => alert.Bytes));

    private IEnumerable<TrackedAlert> Active() => _alerts.Values.Where(alert => alert.State != AlertState.Inactive);

    private void SetOutput(Rule rule, EvaluationRun run)
    {
        Output.Begin();
        foreach (TrackedAlert alert in Active())
        {
            if (alert.Series is not { } series || series.State != alert.State)
            {
                LabelSet forState = AlertSeries.ForStateOf(alert.Instance.Labels, rule, run.Scratch);
                alert.Series = series = (alert.State, Output.Find(AlertSeries.AlertsOf(forState, alert.State, run.Scratch)), Output.Find(forState));
            }

            Output.TrySet(series.Alerts, 1);
            Output.TrySet(series.ForState, Math.Floor(alert.ActiveAtMs / 1000.0));
        }
    }
}
