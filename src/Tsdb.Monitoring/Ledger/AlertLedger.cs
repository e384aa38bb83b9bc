using System.Collections.ObjectModel;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Silences;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Ledger;

/// <summary>Records the alerts of a tenant before they are announced, and sees to it that the webhooks get an end for each. Thread-safe.</summary>
/// <remarks>
/// After an outage of any length, the rules adopt the recorded alerts, and resolve them as usual. The ledger itself ends only those that no rule has any
/// longer. Without a webhook it records only the alerts that keep themselves firing, which an outage would otherwise end. It also passes the firing
/// alerts to the webhooks again when a silence starts or ends, since their rules resend them only after a delay.
/// </remarks>
internal sealed class AlertLedger(MonitoringServices services, Notifier notifier, LedgerOptions options) : IAlertSink
{
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxSaveWait = TimeSpan.FromSeconds(2); // an alert about a failing disk must still go out

    private readonly ILogger _logger = services.Logging.CreateLogger<Notifier>();
    private readonly IAlertSink _sink = notifier.SinkFor(options.TenantName, options.IsResponsible);
    private readonly WebhookSender[] _webhooks = notifier.WebhooksOf(options.TenantName);
    private readonly Lock _gate = new(); // guards the fields below; taken before the locks of the notifier and of the state
    private readonly Dictionary<LabelSet, LedgerEntry> _entries = []; // by the labels that the receivers get
    private (StateLog? State, object? Term) _term; // in which the entries were read
    private long _openedAt; // a timestamp
    private RuleScheduler? _scheduler;
    private AlertHeirs? _heirs; // of the entries that were read
    private string? _lastFailure;

    /// <summary>Reviews the entries until the token is canceled. Call it before the scheduler gets its groups.</summary>
    public Task RunAsync(RuleScheduler scheduler, CancellationToken stop)
    {
        _scheduler = scheduler;
        using AsyncFlowControl flow = ExecutionContext.SuppressFlow(); // the loop outlives the request that starts it
        return Task.Run(
            () => new BackgroundLoop("alert_ledger", ReviewInterval, services.Time).RunAsync(() => ReviewAsync(stop), LogFailure, stop),
            CancellationToken.None);
    }

    /// <inheritdoc cref="RuleEnvironment.Inherited"/>
    public IEnumerable<AlertNotification> Inherited(Rule rule)
    {
        lock (_gate)
        {
            Open();
            AlertingRules rules = _scheduler!.Alerting;
            if (_heirs?.Rules != rules)
            {
                _heirs = new AlertHeirs(rules, _scheduler.Environment.Host, _entries.Values.Where(entry => entry.IsInherited));
            }

            return
            [
                .. from entry in _heirs!.Of(rule)
                   where entry is { IsInherited: true, IsResolved: false, IsForeign: false } && _entries.GetValueOrDefault(entry.Sent.Alert.Labels) == entry
                   select entry.Sent.Alert with { Labels = entry.Labels },
            ];
        }
    }

    /// <inheritdoc/>
    public async ValueTask SendAsync(IReadOnlyList<AlertNotification> alerts, CancellationToken cancellationToken)
    {
        if ((_webhooks.Length > 0 || KeepsItselfFiring(alerts[0].Labels[AlertSeries.NameLabel])) && Record(alerts) is { } state)
        {
            await SaveAsync(state, cancellationToken).ConfigureAwait(false);
        }

        await _sink.SendAsync(alerts, cancellationToken).ConfigureAwait(false);
    }

    private async Task SaveAsync(StateLog state, CancellationToken cancellationToken) =>
        await state.SaveAsync(StateKind.AnnouncedAlert, cancellationToken).AsTask().WaitAsync(MaxSaveWait, services.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private ActiveSilences SilencesAt(DateTimeOffset now) => (options.Silences?.Of(options.TenantName ?? "") ?? SilenceSet.Empty).ActiveAt(now);

    private bool KeepsItselfFiring(string name) => _scheduler!.Alerting.ReadingAlerts.Contains(name);

    private QueuedAlert Own(AlertNotification alert) => new(options.TenantName ?? "", alert) { IsResponsible = options.IsResponsible };

    // Reads the entries when this node has become the primary. Returns null while it is not.
    private StateLog? Open()
    {
        StateLog? state = options.State();
        (StateLog?, object?) term = (state, state?.Term);
        if (_term == term)
        {
            return state;
        }

        (_term, _openedAt, _heirs) = (term, services.Time.GetTimestamp(), null);
        _entries.Clear();
        foreach (StateRecord record in state?.Read(StateKind.AnnouncedAlert, table => table.Of(options.Tenant).ToArray()) ?? [])
        {
            try
            {
                LedgerEntry entry = LedgerRecords.Decode(record, Own);
                (_entries[entry.Sent.Alert.Labels], entry.IsInherited) = (entry, true);
            }
            catch (FormatException error)
            {
                _logger.UnreadableRecord(error.Message);
            }
        }

        ILookup<bool, QueuedAlert> byWithheld = _entries.Values.ToLookup(entry => entry.IsWithheld, entry => entry.Sent);
        foreach (WebhookSender webhook in _webhooks)
        {
            webhook.Assume(byWithheld[false], replacedTenant: options.TenantName ?? "");
            webhook.AssumeMuted(byWithheld[true]);
        }

        return state;
    }

    // Returns the state if it has changed.
    private StateLog? Record(IReadOnlyList<AlertNotification> alerts)
    {
        lock (_gate)
        {
            if (Open() is not { } state)
            {
                return null;
            }

            List<LedgerEntry> changed = [];
            ActiveSilences silences = SilencesAt(services.Time.GetUtcNow());
            foreach (AlertNotification alert in alerts)
            {
                if (notifier.Address(Own(alert)) is not { } sent)
                {
                    continue;
                }

                LedgerEntry? known = _entries.GetValueOrDefault(sent.Alert.Labels);
                if (alert.IsResolved ? known is { IsResolved: false, IsForeign: false } : !IsSame(known, alert))
                {
                    var entry = new LedgerEntry(alert.Labels, sent) { IsWithheld = known?.IsWithheld == true };
                    Compare(entry, silences);
                    changed.Add(_entries[sent.Alert.Labels] = entry);
                }
                else if (known is { IsResolved: false, IsForeign: false })
                {
                    (known.Sent, known.MissingSince) = (sent, null);
                    if (Compare(known, silences))
                    {
                        changed.Add(known);
                    }
                }
            }

            return changed.Count > 0 && TryStore(state, changed, []) ? state : null;
        }
    }

    // Decides whether a firing alert is withheld, and returns true if that changes its record. An ended one stays as it was.
    private bool Compare(LedgerEntry entry, ActiveSilences silences)
    {
        if (entry.IsResolved || _webhooks.Length == 0)
        {
            return false;
        }

        if (entry.ComparedWith != silences)
        {
            (entry.ComparedWith, entry.IsSilenced) = (silences, silences.Mutes(entry.Sent.Alert.Labels));
        }

        bool isWithheld = entry.IsSilenced && !Array.Exists(_webhooks, webhook => webhook.IsOpen(entry.Sent.Alert.Labels));
        if (isWithheld == entry.IsWithheld)
        {
            return false;
        }

        (entry.IsWithheld, entry.IsStored) = (isWithheld, false);
        return true;
    }

    private static bool IsSame(LedgerEntry? known, AlertNotification firing) =>
        known is { IsResolved: false, IsForeign: false } && known.Labels == firing.Labels && known.Sent.Alert.GeneratorUrl == firing.GeneratorUrl;

    private async Task ReviewAsync(CancellationToken cancellationToken)
    {
        HashSet<string> names;
        lock (_gate)
        {
            if (Open() is null || _entries.Count == 0)
            {
                return;
            }

            names = [.. _entries.Values.Select(entry => entry.Labels[AlertSeries.NameLabel])];
        }

        bool knowsAllRules = options.KnowsAllRules();
        RuleSurvey survey = await RuleSurvey.TakeAsync(_scheduler!, names, cancellationToken).ConfigureAwait(false);
        StateLog? state;
        LedgerEntry[] compared;
        lock (_gate)
        {
            state = Open();
            if (state is null || !options.IsResponsible())
            {
                return;
            }

            DateTimeOffset now = services.Time.GetUtcNow();
            compared = CompareFiring(survey, SilencesAt(now));
            AddForeign(survey, now);
            foreach (LedgerEntry entry in _entries.Values.Where(entry => !entry.IsResolved && names.Contains(entry.Labels[AlertSeries.NameLabel])))
            {
                Review(entry, survey, knowsAllRules, now);
            }

            // Sent again until they are delivered, since a full queue drops its oldest entries.
            LedgerEntry[] resolved = [.. _entries.Values.Where(entry => entry.IsResolved)];
            Array.ForEach(_webhooks, webhook => webhook.Add([.. resolved.Select(entry => entry.Sent)]));
            LedgerEntry[] delivered = Array.FindAll(resolved, entry => !_webhooks.Any(webhook => webhook.IsOwed(entry.Sent.Alert.Labels)));
            TryStore(state, [.. _entries.Values.Where(entry => !entry.IsStored).Except(delivered)], delivered);
        }

        if (compared.Length > 0)
        {
            await SaveAsync(state, cancellationToken).ConfigureAwait(false); // an alert must not be announced while its record says that it was withheld
            Resend(compared);
        }
    }

    // Returns the alerts that fire here, and that the webhooks last got under other silences.
    private LedgerEntry[] CompareFiring(RuleSurvey survey, ActiveSilences silences)
    {
        LedgerEntry[] firing =
            [.. _entries.Values.Where(entry => entry is { ComparedWith: not null, IsResolved: false } && survey.FiringHere.ContainsKey(entry.Labels))];
        LedgerEntry[] outdated = Array.FindAll(firing, entry => entry.ComparedWith != silences);
        Array.ForEach(firing, entry => Compare(entry, silences));
        return outdated;
    }

    // Under the lock, so that none follows its own end.
    private void Resend(LedgerEntry[] entries)
    {
        lock (_gate)
        {
            QueuedAlert[] firing = [.. entries.Where(entry => _entries.GetValueOrDefault(entry.Sent.Alert.Labels) == entry).Select(entry => entry.Sent)];
            Array.ForEach(_webhooks, webhook => webhook.Add(firing));
        }
    }

    // Another node's rule of the same name has the same group at a receiver, which must stay open for its alerts too.
    private void AddForeign(RuleSurvey survey, DateTimeOffset now)
    {
        if (_webhooks.Length == 0 || survey.FiringHere.Count == 0)
        {
            return;
        }

        List<QueuedAlert> added = [];
        foreach (LabelSet labels in survey.FiringElsewhere.Except(survey.FiringHere.Keys))
        {
            var alert = new AlertNotification(labels, ReadOnlyDictionary<string, string>.Empty, now, now, IsResolved: false, GeneratorUrl: "");
            if (notifier.Address(Own(alert)) is not { } sent || SilencesAt(now).Mutes(sent.Alert.Labels))
            {
                continue;
            }

            if (_entries.TryAdd(sent.Alert.Labels, new LedgerEntry(labels, sent) { IsForeign = true }))
            {
                added.Add(sent);
            }
        }

        Array.ForEach(_webhooks, webhook => webhook.Assume(added));
    }

    private void Review(LedgerEntry entry, RuleSurvey survey, bool knowsAllRules, DateTimeOffset now)
    {
        AlertNotification alert = entry.Sent.Alert;
        bool isRelabeled = notifier.Address(Own(alert with { Labels = entry.Labels }))?.Alert.Labels != alert.Labels;
        bool isFiring = survey.FiringHere.ContainsKey(entry.Labels) || survey.FiringElsewhere.Contains(entry.Labels);
        entry.Interval = survey.FiringHere.TryGetValue(entry.Labels, out TimeSpan interval) ? interval : entry.Interval;
        entry.IsInherited &= !(survey.IsRestored && knowsAllRules && services.Time.GetElapsedTime(_openedAt) >= RuleSurvey.Grace);
        if (!knowsAllRules || survey.IsUnknown(entry.Labels) || (isFiring && !isRelabeled))
        {
            entry.MissingSince = null;
            return;
        }

        entry.MissingSince = entry.MissingSince <= now ? entry.MissingSince : now; // the clock may have stepped back
        if (!survey.IsGone(entry, now - entry.MissingSince.Value))
        {
            return;
        }

        // If another node has the rule, that has most likely resolved the alert, and this is a repetition.
        string? reason = survey.MayBeElsewhere(entry.Labels) ? null : EndReasons.NoRule;
        reason = isRelabeled ? EndReasons.Relabeled : reason;
        alert = reason is null ? alert : alert with { Annotations = EndReasons.With(alert.Annotations, reason) };
        (entry.Sent, entry.IsStored) = (entry.Sent with { Alert = alert with { IsResolved = true, EndsAt = now } }, false);
    }

    // After a failure the entries stay as they are, and the next review tries again.
    private bool TryStore(StateLog state, List<LedgerEntry> changed, LedgerEntry[] removed)
    {
        try
        {
            state.Write([
                .. changed.Select(entry => LedgerRecords.Encode(options.Tenant, entry)).Where(record => record.Value!.Length < StateCodec.MaxRecordBytes / 2),
                .. removed.Select(entry => LedgerRecords.RemovalOf(options.Tenant, entry))]);
        }
        catch (UnavailableException error)
        {
            LogFailure(error);
            return false;
        }

        changed.ForEach(entry => entry.IsStored = true);
        Array.ForEach(removed, entry => _entries.Remove(entry.Sent.Alert.Labels));
        _lastFailure = null;
        return true;
    }

    private void LogFailure(Exception error)
    {
        if (error.Message != Interlocked.Exchange(ref _lastFailure, error.Message))
        {
            _logger.LedgerFailed(error.Message);
        }
    }
}
