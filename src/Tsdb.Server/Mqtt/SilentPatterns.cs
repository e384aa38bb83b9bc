using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Warns of patterns that get no messages on a connection that has not renewed their filters.</summary>
/// <remarks>A broker that returns to an earlier state still reports the session as present. In MQTT 3.1.1, silence is the only sign of that.</remarks>
internal static class SilentPatterns
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <param name="patterns">All patterns.</param>
    /// <param name="unrenewed">Returns those filters.</param>
    /// <param name="report">Has the counts, and gets the warning.</param>
    /// <param name="time">The clock.</param>
    /// <param name="ended">Is canceled when the connection ends.</param>
    public static async Task WarnAsync(TopicPattern[] patterns, Func<string[]> unrenewed, MqttReport report, TimeProvider time, CancellationToken ended)
    {
        MqttPatternStatus[] before = report.Read().Patterns;
        await Task.Delay(Limit, time, ended);
        MqttPatternStatus[] after = report.Read().Patterns;
        TopicPattern[] silent = [.. patterns.Where((one, i) => after[i].Messages == before[i].Messages && TopicFilters.OverlapsAny(one.Filter, unrenewed()))];
        if (silent is not [])
        {
            report.Warn(
                "A subscription may be missing",
                $"nothing has arrived for {string.Join(", ", silent.Select(one => one.Text))} in {Limit.TotalMinutes} min; if the broker or this server has "
                + $"returned to an earlier state, start it once with {MqttSettings.AlwaysRenew.Option}");
        }
    }
}
