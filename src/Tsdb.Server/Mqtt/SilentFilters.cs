using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Finds the filters that deliver nothing, since markers do not show what another client does to the session. Not thread-safe.</summary>
/// <remarks>
/// Their devices may only be quiet, so this is a reason for an alert, and not for a renewal, whose replay can displace messages. Only a message ends a
/// silence, because a renewal may not help. It does so only for a while, because it may have been queued before its filter was removed.
/// </remarks>
internal sealed class SilentFilters(MqttOptions options, TimeProvider time)
{
    private static readonly TimeSpan MinSilence = TimeSpan.FromMinutes(5);

    private readonly Filter[] _filters = Array.ConvertAll(options.Filters, text => new Filter(text));
    private readonly int[] _filterOfPattern = Array.ConvertAll(options.Patterns, pattern => IndexOfCover(pattern.Filter, options));

    public string[] Value => [.. _filters.Where(IsSilent).Select(filter => filter.Text)];

    /// <summary>Sets the filters that can fall silent.</summary>
    public void Watch(HashSet<string> watched) =>
        Array.ForEach(_filters, filter => (filter.WasSilent, filter.IsWatched) = (IsSilent(filter), watched.Contains(filter.Text)));

    /// <param name="topic">The topic of a message.</param>
    /// <param name="pattern">The index of its pattern, which saves a search; null for none.</param>
    public void Note(string topic, int? pattern)
    {
        if ((pattern is { } known ? _filterOfPattern[known] : IndexOfCover(topic, options)) is >= 0 and int index)
        {
            (_filters[index].WasSilent, _filters[index].LastMessage) = (false, time.GetTimestamp());
        }
    }

    private static int IndexOfCover(string covered, MqttOptions options) => Array.FindIndex(options.Filters, filter => TopicFilters.Overlap(covered, filter));

    private bool IsSilent(Filter filter) =>
        filter.WasSilent || (filter.IsWatched && (filter.LastMessage is not { } last || time.GetElapsedTime(last) >= MinSilence));

    private sealed record Filter(string Text)
    {
        public bool IsWatched { get; set; }

        public bool WasSilent { get; set; }

        public long? LastMessage { get; set; }
    }
}
