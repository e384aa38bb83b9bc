using Tsdb.Ingest.Messages;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds the filters that deliver nothing, since markers do not show what another client does to the session. For one connection.</summary>
/// <remarks>Their devices may only be quiet, so this is a reason for advice, and not for a renewal, whose replay can displace messages.</remarks>
internal sealed class SilentFilters(string[] filters)
{
    private readonly Lock _gate = new();
    private string[] _silent = filters;

    /// <summary>Notes the topic of a message.</summary>
    public void Note(string topic)
    {
        lock (_gate)
        {
            _silent = _silent is [] ? [] : Array.FindAll(_silent, filter => !TopicFilters.Overlap(topic, filter));
        }
    }

    /// <summary>Disregards all but some.</summary>
    public void Keep(IEnumerable<string> unrenewed)
    {
        lock (_gate)
        {
            _silent = [.. _silent.Intersect(unrenewed)];
        }
    }

    /// <summary>Returns those without a message so far. Later calls return none.</summary>
    public string[] Take()
    {
        lock (_gate)
        {
            (string[] silent, _silent) = (_silent, []);
            return silent;
        }
    }
}
