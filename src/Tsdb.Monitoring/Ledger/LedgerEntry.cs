using Tsdb.Model.Labels;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Silences;

namespace Tsdb.Monitoring.Ledger;

/// <summary>An alert that was announced or is silenced, and whose end has not been delivered. Guarded by its ledger.</summary>
/// <param name="labels">Its labels as its rule produces them.</param>
/// <param name="sent">Its last notification, as the receivers get it.</param>
internal sealed class LedgerEntry(LabelSet labels, QueuedAlert sent)
{
    public LabelSet Labels => labels;

    public QueuedAlert Sent { get; set; } = sent;

    public bool IsResolved => Sent.Alert.IsResolved;

    /// <summary>True if another node has announced it. It only keeps its group open here, and no rule adopts it.</summary>
    public bool IsForeign { get; init; }

    /// <summary>True if a silence has kept it from every webhook, so that it needs no end.</summary>
    public bool IsWithheld { get; set; }

    /// <summary>The silences with which it was last compared; null until a rule of this node sends it.</summary>
    public ActiveSilences? ComparedWith { get; set; }

    /// <summary>True if one of those mutes it.</summary>
    public bool IsSilenced { get; set; }

    /// <summary>True if its record has its start and its end.</summary>
    public bool IsStored { get; set; }

    /// <summary>True if it was read from its record, until the rules have had the time to adopt it.</summary>
    public bool IsInherited { get; set; }

    /// <summary>The interval of the rule that last had it here; null if none was seen.</summary>
    public TimeSpan? Interval { get; set; }

    /// <summary>Since when no rule is known to have it firing; null while one has.</summary>
    public DateTimeOffset? MissingSince { get; set; }
}
