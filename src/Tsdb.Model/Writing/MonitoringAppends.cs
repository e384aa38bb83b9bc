using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Writing;

/// <summary>Lets scrapes and rules write to any appender, also to one without limits.</summary>
internal static class MonitoringAppends
{
    /// <inheritdoc cref="IMonitoringAppender.TryAdmit"/>
    public static bool TryAdmit(
        this IAppender appender, ReadOnlySpan<byte> canonicalLabels, SeriesPriority priority, out SeriesHandle series,
        [NotNullWhen(false)] out string? rejection) =>
        appender is IMonitoringAppender limited
            ? limited.TryAdmit(canonicalLabels, priority, out series, out rejection)
            : appender.TryResolve(canonicalLabels, out series, out rejection);
}
