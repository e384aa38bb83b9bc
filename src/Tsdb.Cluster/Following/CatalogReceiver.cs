using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Following;

/// <summary>Applies the parts of one stream to an engine's <see cref="Catalog"/>, each change as a whole. Not thread-safe.</summary>
/// <param name="stored">The engine's data.</param>
/// <param name="log">The server log.</param>
internal sealed partial class CatalogReceiver(StoredData stored, ILogger log)
{
    private Catalog? _next; // while a change is incomplete
    private bool _isReset;

    /// <summary>Applies a part.</summary>
    public async Task ApplyAsync(CatalogPart part)
    {
        Catalog next = (_next ?? Catalog.Of(stored)).With(part);
        (_next, _isReset) = (part.HasMore ? next : null, _isReset || part.IsReset);
        if (!part.HasMore)
        {
            LogReplaced(_isReset ? stored.Schema.State.EditsTo(next.Schema) : []);
            _isReset = false;
            await next.InstallAsync(stored).ConfigureAwait(false);
        }
    }

    // A standby's former primary may have acknowledged these. Unlike its fields they are not merged, because they may have been dropped since.
    private void LogReplaced(IEnumerable<SchemaEdit> edits)
    {
        foreach (SchemaChange change in edits.Select(edit => edit.Change).Where(change => change.IsRemoval))
        {
            if (change.Entry is PolicyEntry policy)
            {
                LogRemoved(log, "retention policy", policy.Name, change.Database);
            }
            else if (change.Entry is ContinuousQueryEntry query)
            {
                LogRemoved(log, "continuous query", query.Text, change.Database);
            }
            else if (change.Entry is DashboardEntry dashboard)
            {
                LogRemoved(log, "dashboard", dashboard.Id, change.Database);
            }
        }
    }

    [LoggerMessage(41, LogLevel.Warning,
        "The primary does not have this node's {Kind} \"{Entry}\" of the database \"{Database}\". Unless it was dropped, create it again there")]
    private static partial void LogRemoved(ILogger logger, string kind, string entry, string database);
}
