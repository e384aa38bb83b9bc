using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Writing;

/// <summary>Resolves the series of scrapes and rules, which must continue at a limit and cannot retry a write. Safe for concurrent use.</summary>
internal interface IMonitoringAppender
{
    /// <summary>Like <see cref="IAppender.TryResolve"/>, but uses the reserve of a priority at a limit, and also returns false if memory is low.</summary>
    bool TryAdmit(ReadOnlySpan<byte> canonicalLabels, SeriesPriority priority, out SeriesHandle series, [NotNullWhen(false)] out string? rejection);
}
