using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds the filters that deliver nothing, since markers do not show what another client does to the session. For one connection.</summary>
/// <remarks>Their devices may only be quiet, so this is a reason for an alert, and not for a renewal, whose replay can displace messages.</remarks>
internal sealed class SilentFilters(string[] filters)
{
    private readonly Lock _gate = new(); // for changes
    private volatile string[] _silent = filters;

    /// <summary>Those without a message so far.</summary>
    public string[] Value => _silent;

    /// <summary>Notes the topic of a message.</summary>
    public void Note(string topic)
    {
        if (_silent is not [] && TopicFilters.OverlapsAny(topic, _silent))
        {
            Keep(_silent.Where(filter => !TopicFilters.Overlap(topic, filter)));
        }
    }

    /// <summary>Disregards all but some.</summary>
    public void Keep(IEnumerable<string> kept)
    {
        lock (_gate)
        {
            _silent = [.. _silent.Intersect(kept)];
        }
    }
}
