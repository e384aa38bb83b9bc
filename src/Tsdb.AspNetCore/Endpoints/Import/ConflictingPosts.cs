using System.ComponentModel;
using Tsdb.Embedded;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Storage.Telemetry;

namespace Tsdb.AspNetCore.Endpoints.Import;

[Description("The posts to a table that met another row with their tags and time, while no rule was stated. Counted by this node since its start.")]
internal sealed record PostConflicts(
    [property: Description("Posts of which rows were refused.")] long Refused = 0,
    [property: Description("Posts of which rows were kept beside others, because their device may be older than release 0.8.0.")] long Kept = 0,
    [property: Description("Why the last one was refused.")] string? LastRefusal = null);

/// <summary>Counts and logs the <see cref="PostConflicts"/> of each table, since a device does not show its responses. Thread-safe.</summary>
internal sealed partial class ConflictingPosts(TimeProvider time, ILogger<ConflictingPosts> logger)
{
    private const int MaxTables = 10_000; // further ones are only logged

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly LogThrottle _furtherWarnings = new(time, LogInterval);
    private readonly Dictionary<(TenantId, string Database, string Measurement), (PostConflicts Counts, LogThrottle Warnings)> _tables = [];

    public PostConflicts Of(TenantId tenant, ImportedTable table)
    {
        lock (_gate)
        {
            return _tables.GetValueOrDefault((tenant, table.Database, table.Measurement)).Counts ?? new PostConflicts();
        }
    }

    /// <summary>Starts the counts again, once a rule is chosen.</summary>
    public void Forget(TenantId tenant, ImportedTable table)
    {
        lock (_gate)
        {
            _tables.Remove((tenant, table.Database, table.Measurement));
        }
    }

    /// <summary>Counts a post if it has had a conflict.</summary>
    public void Note(TenantId tenant, ImportedTable table, TableRequest request, TablePlan plan, WriteReport? written)
    {
        WriteError? refusal = (plan, written) switch
        {
            ({ Check.Errors: [var first, ..], IsReady: false }, _) => first,
            (_, { DuplicateLines: > 0, Errors: [var first, ..] }) => first,
            _ => null,
        };
        bool isKept = written?.MovedRows > 0 && request.Rules == new RuleChoice(RowSource.EarlierPosts) && table.ReadRule() is null;
        if (refusal is null && !isKept)
        {
            return;
        }

        string? reason = refusal is null ? null : $"{refusal.Text}: {refusal.Reason}";
        LogThrottle warnings = _furtherWarnings;
        lock (_gate)
        {
            (TenantId, string, string) key = (tenant, table.Database, table.Measurement);
            if (_tables.TryGetValue(key, out (PostConflicts Counts, LogThrottle Warnings) known) || _tables.Count < MaxTables)
            {
                PostConflicts counts = known.Counts ?? new PostConflicts();
                counts = isKept ? counts with { Kept = counts.Kept + 1 } : counts with { Refused = counts.Refused + 1, LastRefusal = reason };
                _tables[key] = (counts, warnings = known.Warnings ?? new LogThrottle(time, LogInterval));
            }
        }

        if (warnings.IsDue())
        {
            LogConflict(logger, table.Measurement, table.Database, reason is null ? "was kept beside a row with its tags and time" : $"was refused. {reason}");
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "A post to the table {Table} of the database {Database} {Outcome}. Choose the table's rule with tsdb duplicates")]
    private static partial void LogConflict(ILogger logger, string table, string database, string outcome);
}
