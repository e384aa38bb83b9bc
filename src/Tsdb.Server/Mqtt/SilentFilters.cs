using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds the filters that deliver nothing, since markers do not show what another client does to the session. Not thread-safe.</summary>
/// <remarks>
/// Their devices may only be quiet, so this is a reason for an alert, and not for a renewal, whose replay can displace messages. A message ends the silence
/// only for a while, because it may have been queued before its filter was removed.
/// </remarks>
internal sealed class SilentFilters(MqttOptions options, TimeProvider time)
{
    private static readonly TimeSpan MinSilence = TimeSpan.FromMinutes(5);

    private readonly int[] _filterOf = Array.ConvertAll(options.Patterns, one => Array.FindIndex(options.Filters, by => TopicFilters.Overlap(one.Filter, by)));
    private readonly long?[] _lastMessages = new long?[options.Filters.Length]; // timestamps
    private HashSet<string> _watched = [];

    /// <summary>The watched filters without a recent message.</summary>
    public string[] Value => [.. options.Filters.Where((filter, i) => _watched.Contains(filter) && !IsRecent(_lastMessages[i]))];

    /// <summary>Disregards all filters but some.</summary>
    public void Watch(IEnumerable<string> filters) => _watched = [.. filters];

    /// <summary>Notes a message, by the index of its pattern.</summary>
    public void Note(int pattern) => _lastMessages[_filterOf[pattern]] = time.GetTimestamp();

    private bool IsRecent(long? timestamp) => timestamp is { } last && time.GetElapsedTime(last) < MinSilence;
}
